'use client';
import { useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { authErrorMessage, authRequest } from '@/app/_lib/auth-request';
import { BackupCodes } from './backup-codes';
import { PasswordStep, WRONG_PASSWORD } from './password-step';
import { textsOf } from './texts-of';

interface NewCodesDialogProps {
  readonly email: string;
  readonly onClose: () => void;
}

/** Regenerates backup codes that are used up or exposed. */
export function NewCodesDialog({ email, onClose }: NewCodesDialogProps) {
  const [codes, setCodes] = useState<readonly string[]>();

  async function make(password: string): Promise<string | undefined> {
    const answer = await authRequest('/two-factor/generate-backup-codes', { password });
    if (!answer.ok) return authErrorMessage(answer, WRONG_PASSWORD);
    setCodes(textsOf(answer.data.backupCodes));
    return undefined;
  }

  return (
    <Dialog title="New backup codes" onClose={onClose}>
      {codes === undefined ? (
        <PasswordStep email={email} does="Generate new codes" onSubmit={make} onCancel={onClose}>
          Your current backup codes will stop working.
        </PasswordStep>
      ) : (
        <BackupCodes codes={codes} email={email} onDone={onClose}>
          Each code signs you in once if you lose your phone. They will not be shown again.
        </BackupCodes>
      )}
    </Dialog>
  );
}
