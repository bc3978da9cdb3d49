'use client';
import { Badge } from '@/app/_components/ui/badge';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { hasExpired, type UserRow } from '@/common/admin/account';
import { GRANT_LABELS, ROLE_LABELS } from '../../_components/role-text';

interface UserTableProps {
  readonly users: readonly UserRow[];
  readonly ownId: string;
  readonly onOpen: (user: UserRow) => void;
}

export function UserTable({ users, ownId, onOpen }: UserTableProps) {
  return (
    <Table caption="Users" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
      <thead>
        <tr>
          <Th>Name</Th>
          <Th>User role</Th>
          <Th>State</Th>
          <Th>Expires</Th>
          <Th>Two-factor</Th>
          <Th>Last sign-in</Th>
          <Th numeric>Sessions</Th>
        </tr>
      </thead>
      <tbody>
        {users.map((user) => (
          <tr
            key={user.id}
            className={cx('relative hover:*:bg-hover', user.disabled && 'text-ink-3')}
          >
            <RowTh className="min-w-48">
              <button
                type="button"
                onClick={() => onOpen(user)}
                className="touch-target block rounded-sm text-left font-medium text-ink after:absolute after:inset-0 hover:underline"
              >
                {user.name}
                {user.id === ownId && <span className="font-normal text-ink-3"> (you)</span>}
              </button>
              <span className="block text-small text-ink-3 [overflow-wrap:anywhere]">
                {user.email}
              </span>
            </RowTh>
            <Td label="User role">
              <span className="inline-flex flex-wrap items-center gap-1.5">
                {ROLE_LABELS[user.role].label}
                {user.grants.map((grant) => (
                  <Badge key={grant} title={GRANT_LABELS[grant].help}>
                    {grant}
                  </Badge>
                ))}
              </span>
            </Td>
            <Td label="State">
              <UserState user={user} />
            </Td>
            <Td label="Expires">
              {user.expiresMs ? <ExactTime atMs={user.expiresMs} /> : 'never'}
            </Td>
            <Td label="Two-factor">
              {user.twoFactor ? <Status kind="ok" word="On" /> : <span>off</span>}
            </Td>
            <Td label="Last sign-in">
              {user.lastSignInMs === null ? 'never' : <RelativeTime atMs={user.lastSignInMs} />}
            </Td>
            <Td numeric label="Sessions">
              {user.sessions}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

function UserState({ user }: { user: UserRow }) {
  const isExpired = useNow((nowMs) => hasExpired(user, nowMs));
  if (user.disabled) return <Status kind="revoked" word="Disabled" />;
  if (isExpired) return <Status kind="revoked" word="Expired" />;
  if (user.lastSignInMs === null) return <Status kind="pending" word="Invited" />;
  return <Status kind="ok" word="Active" />;
}
