'use client';

import { Package } from 'lucide-react';
import Link from 'next/link';
import { useState } from 'react';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { NOT_KNOWN } from '@/common/base/format';
import type { Inventory, InventoryKind, InventoryRow } from '@/common/fleet/inventory';
import { emptyInventoryText, gapText, inventorySummary } from '@/common/fleet/inventory-text';
import { expiresSoon, expiryText } from '@/common/monitoring/certificate-expiry';

export const COLUMNS: Readonly<
  Record<InventoryKind, readonly [name: string, detail: string, note: string]>
> = {
  packages: ['Package', 'Version', ''],
  updates: ['Package', 'Update', 'Type'],
  ports: ['Port', 'Process', 'Address'],
  certificates: ['Certificate', 'Expires', 'Source'],
};

const NAMES_SHOWN = 3;

export function InventoryTable({ kind, inventory }: { kind: InventoryKind; inventory: Inventory }) {
  const { rows, nodeNames, gaps, problem } = inventory;
  if (problem !== undefined) return <FormError>{problem}</FormError>;
  const empty = emptyInventoryText(kind, inventory);
  return (
    <>
      <p role="status" className="text-ink-2 [overflow-wrap:anywhere]">
        {inventorySummary(kind, inventory)}
      </p>
      {gaps.map((gap) => (
        <div key={gap.reason} className="flex flex-wrap gap-x-3 text-ink-2">
          {gapText(kind, gap)}
          <NodeLinks ids={Object.keys(gap.names)} names={gap.names} />
        </div>
      ))}
      <div className="rounded-lg border border-line bg-surface">
        {rows.length === 0 ? (
          <EmptyState icon={Package} title={empty.title}>
            {empty.help}
          </EmptyState>
        ) : (
          <Table
            caption="Inventory"
            className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
          >
            <TableHead columns={[...COLUMNS[kind].filter(Boolean), 'Nodes']} />
            <tbody>
              {rows.map((row) => (
                <Row
                  key={`${row.name} ${row.detail} ${row.note} ${row.monitor}`}
                  kind={kind}
                  row={row}
                  names={nodeNames}
                />
              ))}
            </tbody>
          </Table>
        )}
      </div>
    </>
  );
}

interface RowProps {
  readonly kind: InventoryKind;
  readonly row: InventoryRow;
  readonly names: Inventory['nodeNames'];
}

function Row({ kind, row: { name, detail, note, nodeIds, expiresMs, monitor }, names }: RowProps) {
  const [, detailLabel, noteLabel] = COLUMNS[kind];
  const isCertificate = kind === 'certificates';
  return (
    <tr className="[overflow-wrap:anywhere] hover:bg-hover/60">
      <RowTh className="font-medium">{name}</RowTh>
      <Td label={detailLabel} className={cx(!isCertificate && 'font-mono text-small')}>
        {expiresMs ? <Expiry atMs={expiresMs} /> : detail || NOT_KNOWN}
      </Td>
      {noteLabel !== '' && (
        <Td label={noteLabel} className={cx(note === 'security' && 'text-warning')}>
          {monitor ? (
            <Link href={`/monitors/${monitor}`} className="text-accent hover:underline">
              {note}
            </Link>
          ) : (
            note || 'regular'
          )}
        </Td>
      )}
      <Td className={cx(!isCertificate && 'sm:w-2/5')}>
        <NodeLinks ids={nodeIds} names={names} />
      </Td>
    </tr>
  );
}

function Expiry({ atMs }: { readonly atMs: number }) {
  const text = useNow((nowMs) => expiryText(atMs, nowMs));
  const isSoon = useNow((nowMs) => expiresSoon(atMs, nowMs));
  return <span className={isSoon ? 'font-medium text-warning' : ''}>{text}</span>;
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
