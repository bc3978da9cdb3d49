'use client';

import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query';
import { Download, Package } from 'lucide-react';
import Link from 'next/link';
import { parseAsString, parseAsStringLiteral, useQueryStates } from 'nuqs';
import { useState } from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { Button } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { PageHeader } from '@/app/_components/ui/page-header';
import { QueryField } from '@/app/_components/ui/query-field';
import { Segmented } from '@/app/_components/ui/segmented';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { saveFile } from '@/app/_lib/save-file';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { asCsv } from '@/common/base/csv';
import { formatPlural, NOT_KNOWN } from '@/common/base/format';
import type { Inventory, InventoryKind } from '@/common/fleet/inventory';
import { FleetTabs } from '../../_components/fleet-tabs';

const KINDS = [
  { value: 'packages', label: 'Packages' },
  { value: 'updates', label: 'Pending updates' },
  { value: 'ports', label: 'Listening ports' },
] as const;

const COLUMNS: Readonly<
  Record<InventoryKind, readonly [name: string, detail: string, note: string]>
> = {
  packages: ['Package', 'Version', ''],
  updates: ['Package', 'Update', 'Type'],
  ports: ['Port', 'Process', 'Address'],
};

const PARAMS = {
  kind: parseAsStringLiteral(KINDS.map(({ value }) => value)).withDefault('packages'),
  q: parseAsString.withDefault(''),
  group: parseAsString.withDefault(''),
};

const EXPORT_ROWS_MAX = 5_000;
const NAMES_SHOWN = 3;

export function InventoryView() {
  const api = useTRPCClient();
  const [{ kind, q, group }, setParams] = useQueryStates(PARAMS);
  const input = { kind, query: q.slice(0, 128), group };
  const { data, error } = useQuery({
    ...useTRPC().inventory.list.queryOptions(input, { retry: false }),
    placeholderData: keepPreviousData,
  });
  const download = useMutation({
    async mutationFn() {
      const all = await api.inventory.list.query({ ...input, limit: EXPORT_ROWS_MAX });
      if (all.total > all.rows.length)
        throw new Error(`An export is limited to ${EXPORT_ROWS_MAX} entries. Narrow the filter.`);
      saveFile(`${kind}.csv`, inventoryCsv(kind, all), 'text/csv');
    },
  });
  useCopyCall({ title: 'This inventory', path: 'inventory.list', type: 'query', input });
  return (
    <>
      <PageHeader
        title="Inventory"
        note="What each node last reported."
        actions={
          <Button
            icon={Download}
            busy={download.isPending}
            disabled={!data?.total}
            onClick={() => download.mutate()}
          >
            CSV
          </Button>
        }
      />
      <FleetTabs />
      <div className="flex flex-wrap items-start gap-3">
        <div className="max-w-full overflow-x-auto">
          <Segmented
            label="Inventory of"
            options={KINDS}
            value={kind}
            onChange={(next) => void setParams({ kind: next })}
          />
        </div>
        <QueryField
          label="Filter the inventory"
          placeholder={kind === 'ports' ? 'Port, process or address' : 'Package or version'}
          value={q}
          onChange={(next) => void setParams({ q: next })}
        />
        <GroupSetField
          label="Groups"
          placeholder="All groups"
          className="w-full sm:w-56"
          value={group}
          onChange={(next) => void setParams({ group: next })}
        />
      </div>
      <FormError>{(error ?? download.error)?.message}</FormError>
      {data === undefined ? (
        error === null && <Skeleton className="h-40" />
      ) : (
        <InventoryTable kind={kind} inventory={data} />
      )}
    </>
  );
}

function InventoryTable({ kind, inventory }: { kind: InventoryKind; inventory: Inventory }) {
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

/** One line per node and entry. */
function inventoryCsv(kind: InventoryKind, { rows, nodeNames }: Inventory): string {
  const head = ['Node', ...COLUMNS[kind].filter(Boolean)];
  const lines = rows.flatMap(({ name, detail, note, nodeIds }) =>
    nodeIds.map((id) => [nodeNames[id] ?? id, name, detail, note].slice(0, head.length)),
  );
  return asCsv([head, ...lines]);
}
