import { type ReactNode, useState } from 'react';
import { CheckField } from '@/app/_components/ui/check-field';
import type { PackDraft } from '@/common/packs/pack-revision';
import { SSH_LOCKOUT } from '@/common/packs/ssh-lockout';

interface PushAttempt {
  readonly error: { readonly data?: { readonly reasonCode?: string } | null | undefined } | null;
}

interface LockoutConfirmation {
  /** For the input of `packs.push`. */
  readonly refuseSshLockout: boolean;
  /** Appears once the server has refused the push. Render it beside the error. */
  readonly field: ReactNode;
}

/** A change that locks all administrators out needs a confirmation, which a further edit cancels. */
export function useLockoutConfirmation(
  { error }: PushAttempt,
  changes: readonly PackDraft['changes'][number][],
): LockoutConfirmation {
  const [confirmed, setConfirmed] = useState<string>();
  const isRefused = error?.data?.reasonCode === SSH_LOCKOUT;
  const isConfirmed = confirmed !== undefined && confirmed === JSON.stringify(changes);
  return {
    refuseSshLockout: !isConfirmed,
    field: (isRefused || isConfirmed) && (
      <CheckField
        label="Deploy anyway. I have another way to log in to these hosts."
        checked={isConfirmed}
        onChange={(checked) => setConfirmed(checked ? JSON.stringify(changes) : undefined)}
      />
    ),
  };
}
