'use client';

import { Package } from 'lucide-react';
import Link from 'next/link';
import { useState } from 'react';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { formatPlural, NOT_KNOWN } from '@/common/base/format';
import type { Inventory, InventoryKind } from '@/common/fleet/inventory';

export const COLUMNS: Readonly<
  Record<InventoryKind, readonly [name: string, detail: string, note: string]>
> = {
  packages: ['Package', 'Version', ''],
  updates: ['Package', 'Update', 'Type'],
  ports: ['Port', 'Process', 'Address'],
};

const NAMES_SHOWN = 3;

export function InventoryTable({ kind, inventory }: { kind: InventoryKind; inventory: Inventory }) {
  const { rows, total, nodeNames, missing, missingNames, truncated } = inventory;
  const [, detailLabel, noteLabel] = COLUMNS[kind];
  const notes = [
    `${rows.length < total ? `${rows.length} of ` : ''}${formatPlural(total, 'entry', 'entries')} on ${formatPlural(Object.keys(nodeNames).length, 'node')}.`,

    truncated > 0 && `The list is incomplete on ${formatPlural(truncated, 'node')}.`,
  ];
  return (
    <>
      <p role="status" className="text-ink-2">
        {notes.filter(Boolean).join(' ')}
      </p>
      {missing > 0 && (
        <div className="flex flex-wrap gap-x-3 text-ink-2">
          Not searched, {formatPlural(missing, 'node')} without this data or beyond the limit of
          2,000:
          <NodeLinks ids={Object.keys(missingNames)} names={missingNames} />
        </div>
      )}
      <div className="rounded-lg border border-line bg-surface">
        {rows.length === 0 ? (
          <EmptyState icon={Package} title="No matching entries">
            Nodes report their inventory shortly after they join.
          </EmptyState>
        ) : (
          <Table
            caption="Inventory"
            className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
          >
            <TableHead columns={[...COLUMNS[kind].filter(Boolean), 'Nodes']} />
            <tbody>
              {rows.map(({ name, detail, note, nodeIds }) => (
                <tr
                  key={`${name} ${detail} ${note}`}
                  className="[overflow-wrap:anywhere] hover:bg-hover/60"
                >
                  <RowTh className="font-medium">{name}</RowTh>
                  <Td label={detailLabel} className="font-mono text-small">
                    {detail || NOT_KNOWN}
                  </Td>
                  {noteLabel !== '' && (
                    <Td label={noteLabel} className={note === 'security' ? 'text-warning' : ''}>
                      {note || 'regular'}
                    </Td>
                  )}
                  <Td className="sm:w-2/5">
                    <NodeLinks ids={nodeIds} names={nodeNames} />
                  </Td>
                </tr>
              ))}
            </tbody>
          </Table>
        )}
      </div>
    </>
  );
}

function NodeLinks({ ids, names }: { ids: readonly string[]; names: Inventory['nodeNames'] }) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? ids : ids.slice(0, NAMES_SHOWN);
  return (
    <span className="flex flex-wrap gap-x-3">
      {shown.map((id) => (
        <Link
          key={id}
          href={`/nodes/${id}`}
          prefetch={false}
          className="text-accent hover:underline"
        >
          {names[id]}
        </Link>
      ))}
      {shown.length < ids.length && (
        <button
          type="button"
          className="touch-target text-ink-2 underline"
          onClick={() => setShowsAll(true)}
        >
          and {ids.length - shown.length} more
        </button>
      )}
    </span>
  );
}
