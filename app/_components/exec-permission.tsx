import { EmptyState } from './ui/empty-state';

export function ExecPermission() {
  return (
    <EmptyState title="The exec permission is required">
      An admin can grant it to operators and admins in Settings → Users.
    </EmptyState>
  );
}
