import { ButtonLink } from './ui/button';
import { EmptyState } from './ui/empty-state';

export function ExecPermission({ isAdmin }: { isAdmin: boolean }) {
  return (
    <EmptyState
      title="The “Run commands” permission is required"
      action={isAdmin && <ButtonLink href="/settings/users">Manage users</ButtonLink>}
    >
      It allows remote commands and log reading on nodes, and no role includes it. An admin can
      grant it to operators and admins in Settings → Users.
    </EmptyState>
  );
}
