'use client';
import { useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { authErrorMessage, authRequest } from '@/app/_lib/auth-request';
import { BackupCodes } from './backup-codes';
import { PasswordStep, WRONG_PASSWORD } from './password-step';
import { ScanStep } from './scan-step';
import { textsOf } from './texts-of';

interface TurnOnDialogProps {
  readonly email: string;
  readonly onClose: () => void;
}

interface Secret {
  readonly address: string;
  readonly backupCodes: readonly string[];
}

/** Two-factor setup: password, QR code, verification and backup codes. */
export function TurnOnDialog({ email, onClose }: TurnOnDialogProps) {
  const [secret, setSecret] = useState<Secret>();
  const [proved, setProved] = useState(false);

  async function begin(password: string): Promise<string | undefined> {
    const answer = await authRequest('/two-factor/enable', { password });
    if (!answer.ok) return authErrorMessage(answer, WRONG_PASSWORD);
    const { totpURI } = answer.data;
    if (typeof totpURI !== 'string') return 'The server did not return an authenticator secret.';
    setSecret({ address: totpURI, backupCodes: textsOf(answer.data.backupCodes) });
    return undefined;
  }

  return (
    <Dialog title="Turn on two-factor authentication" onClose={onClose}>
      {secret === undefined && (
        <PasswordStep email={email} does="Continue" onSubmit={begin} onCancel={onClose}>
          Enter your password to continue.
        </PasswordStep>
      )}
      {secret !== undefined && !proved && (
        <ScanStep address={secret.address} onProved={() => setProved(true)} onCancel={onClose} />
      )}
      {secret !== undefined && proved && (
        <BackupCodes codes={secret.backupCodes} email={email} onDone={onClose}>
          Two-factor authentication is on. Store these backup codes securely. Each signs you in once
          if you lose your phone. They will not be shown again.
        </BackupCodes>
      )}
    </Dialog>
  );
}
