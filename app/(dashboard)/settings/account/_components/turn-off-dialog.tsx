'use client';
import { Dialog } from '@/app/_components/ui/dialog';
import { authErrorMessage, authRequest } from '@/app/_lib/auth-request';
import { PasswordStep, WRONG_PASSWORD } from './password-step';

interface TurnOffDialogProps {
  readonly email: string;
  readonly onClose: () => void;
}

/** Disables two-factor authentication. */
export function TurnOffDialog({ email, onClose }: TurnOffDialogProps) {
  async function turnOff(password: string): Promise<string | undefined> {
    const answer = await authRequest('/two-factor/disable', { password });
    if (!answer.ok) return authErrorMessage(answer, WRONG_PASSWORD);
    onClose();
    return undefined;
  }

  return (
    <Dialog title="Turn off two-factor authentication" onClose={onClose}>
      <PasswordStep dangerous email={email} does="Turn off" onSubmit={turnOff} onCancel={onClose}>
        You will sign in with only your password. Your authenticator entry and backup codes will
        stop working.
      </PasswordStep>
    </Dialog>
  );
}
