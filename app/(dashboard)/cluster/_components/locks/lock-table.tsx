import { Lock } from 'lucide-react';
import type { ReactElement } from 'react';
import { CodeLine } from '@/app/_components/ui/code-line';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { formatDuration } from '@/common/base/duration';
import { grouped } from '@/common/base/grouped';
import type { HeldLock } from '@/common/fleet/zone-locks';
import { HolderLink } from './holder-link';

/** One row per holder. */
export function LockTable({ locks }: { readonly locks: readonly HeldLock[] }): ReactElement {
  if (locks.length === 0) {
    return (
      <EmptyState icon={Lock} title="No locks are held">
        <p>A lock appears here while its command runs:</p>
        <CodeLine
          className="mt-3"
          text="opsbro lock example -- sleep 60"
          copyLabel="Copy command"
        />
      </EmptyState>
    );
  }
  const byName = grouped(locks, ({ name }) => name);
  return (
    <Table caption="Held locks" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
      <TableHead
        columns={['Lock', 'Holder', 'Held for at least', 'Slots in use', 'Fencing token']}
      />
      <tbody>
        {locks.map((lock) => (
          <tr key={lock.token} className="[overflow-wrap:anywhere]">
            <RowTh className="font-mono font-medium">{lock.name}</RowTh>
            <Td label="Holder">
              <HolderLink holder={lock} />
            </Td>
            <Td label="Held for at least" className="tabular-nums">
              {lock.heldForMs === undefined ? 'unknown' : formatDuration(lock.heldForMs)}
            </Td>
            <Td label="Slots in use">
              {byName.get(lock.name)?.length} of {lock.limit}
            </Td>
            <Td label="Fencing token" className="tabular-nums">
              {lock.token}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
