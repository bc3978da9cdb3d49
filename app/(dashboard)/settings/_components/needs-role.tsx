import { Lock } from 'lucide-react';
import { EmptyState } from '@/app/_components/ui/empty-state';
import type { Role } from '@/common/admin/user';

interface NeedsRoleProps {
  readonly needed: Role;
  readonly own: Role;
}

/** Shown when the user's role cannot access a page. */
export function NeedsRole({ needed, own }: NeedsRoleProps) {
  return (
    <div className="rounded-lg border border-line bg-surface">
      <EmptyState icon={Lock} title={`This page requires the ${needed} role`}>
        Your role is {own}. An admin can change it in Settings → Users.
      </EmptyState>
    </div>
  );
}
