import { Lock } from 'lucide-react';
import { EmptyState } from '@/app/_components/ui/empty-state';
import type { Role } from '@/common/admin/user';

interface NeedsRoleProps {
  readonly needed: Role;
  readonly own: Role;
}

/** Somebody followed a link to what their role does not see. */
export function NeedsRole({ needed, own }: NeedsRoleProps) {
  return (
    <div className="rounded-lg border border-line bg-surface">
      <EmptyState icon={Lock} title={`This page requires the ${needed} role`}>
        Your role is {own}. An admin can change it in Settings → Users.
      </EmptyState>
    </div>
  );
}
