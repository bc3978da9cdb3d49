'use client';
import { useMutation } from '@tanstack/react-query';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { useTRPC } from '@/app/_lib/trpc';
import type { UserRow } from '@/common/admin/account';
import { formatPlural } from '@/common/base/format';
import { OneTimeLink } from '../../_components/one-time-link';

interface UserCredentialsProps {
  readonly user: UserRow;
  readonly isOwn: boolean;
  readonly onChanged: () => void;
  readonly onRemove: () => void;
}

/** Manages an account's password, second factor, sessions and deletion. */
export function UserCredentials({ user, isOwn, onChanged, onRemove }: UserCredentialsProps) {
  const trpc = useTRPC();
  const about = { userId: user.id };
  const reset = useMutation(trpc.users.resetLink.mutationOptions({ onSuccess: onChanged }));
  const endAll = useMutation(trpc.users.endSessions.mutationOptions({ onSuccess: onChanged }));
  const offStep = useMutation(trpc.users.resetTwoFactor.mutationOptions({ onSuccess: onChanged }));
  const unlock = useMutation(trpc.users.unlock.mutationOptions());
  const error = reset.error ?? endAll.error ?? offStep.error ?? unlock.error;
  return (
    <div className="flex flex-col gap-3 border-t border-line p-4">
      {reset.data !== undefined && (
        <OneTimeLink link={reset.data}>
          {`Send this link to ${user.name} so they can set a new password.`}
        </OneTimeLink>
      )}
      <FormError>{error?.message}</FormError>
      <div className="flex flex-wrap gap-2">
        <Button busy={reset.isPending} onClick={() => reset.mutate(about)}>
          Create password reset link
        </Button>
        {user.sessions > 0 && !isOwn && (
          <Button busy={endAll.isPending} onClick={() => endAll.mutate(about)}>
            Revoke {formatPlural(user.sessions, 'session')}
          </Button>
        )}
        {user.twoFactor && (
          <Button busy={offStep.isPending} onClick={() => offStep.mutate(about)}>
            Reset two-factor authentication
          </Button>
        )}
        {!isOwn && (
          <Button
            busy={unlock.isPending}
            disabled={unlock.isSuccess}
            title="Clear the lockout after too many failed sign-ins"
            onClick={() => unlock.mutate(about)}
          >
            {unlock.isSuccess ? 'Sign-in unlocked' : 'Unlock sign-in'}
          </Button>
        )}
        {!isOwn && (
          <Button variant="danger" onClick={onRemove} className="sm:ml-auto">
            Remove…
          </Button>
        )}
      </div>
    </div>
  );
}
