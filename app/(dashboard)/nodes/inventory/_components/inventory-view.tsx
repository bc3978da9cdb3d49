'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { Download } from 'lucide-react';
import { parseAsString, parseAsStringLiteral, useQueryStates } from 'nuqs';
import { GroupSetField } from '@/app/_components/group-set-field';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { PageHeader } from '@/app/_components/ui/page-header';
import { QueryField } from '@/app/_components/ui/query-field';
import { Segmented } from '@/app/_components/ui/segmented';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { saveFile } from '@/app/_lib/save-file';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { asCsv } from '@/common/base/csv';
import type { Inventory, InventoryKind } from '@/common/fleet/inventory';
import { readVersionSearch } from '@/common/fleet/version-search';
import { FleetTabs } from '../../_components/fleet-tabs';
import { COLUMNS, InventoryTable } from './inventory-table';

const KINDS = [
  { value: 'packages', label: 'Packages' },
  { value: 'updates', label: 'Updates' },
  { value: 'ports', label: 'Ports' },
  { value: 'certificates', label: 'Certificates' },
] as const;

const PLACEHOLDERS: Readonly<Record<InventoryKind, string>> = {
  packages: 'Package, or openssl < 3.0.15',
  updates: 'Package or version',
  ports: 'Port, process or address',
  certificates: 'Name, file or monitor',
};

const PARAMS = {
  kind: parseAsStringLiteral(KINDS.map(({ value }) => value)).withDefault('packages'),
  q: parseAsString.withDefault(''),
  group: parseAsString.withDefault(''),
};

const EXPORT_ROWS_MAX = 5_000;

export function InventoryView({ isAdmin }: { readonly isAdmin: boolean }) {
  const api = useTRPCClient();
  const [{ kind, q, group }, setParams] = useQueryStates(PARAMS);
  const input = {
    kind,
    query: q.slice(0, 128),
    group,
    limit: kind === 'packages' && q === '' ? 25 : 100,
  };
  const { data, error } = useQuery({
    ...useTRPC().inventory.list.queryOptions(input, { retry: false }),
    placeholderData: (last, query) => (query?.meta?.kind === kind ? last : undefined),
    meta: { kind },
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
          <>
            {isAdmin && <ButtonLink href="/compliance/access">Accounts and SSH keys</ButtonLink>}
            <Button
              icon={Download}
              busy={download.isPending}
              disabled={!data?.total}
              onClick={() => download.mutate()}
            >
              CSV
            </Button>
          </>
        }
      />
      <FleetTabs />
      <div className="flex flex-wrap items-start gap-3">
        <div className="max-w-full overflow-x-auto">
          <Segmented
            label="Inventory of"
            options={KINDS}
            value={kind}
            onChange={(next) =>
              void setParams({ kind: next, ...(readVersionSearch(q) && { q: '' }) })
            }
          />
        </div>
        <QueryField
          label="Filter the inventory"
          placeholder={PLACEHOLDERS[kind]}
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

/** One line per node and entry. */
function inventoryCsv(kind: InventoryKind, { rows, nodeNames }: Inventory): string {
  const head = ['Node', ...COLUMNS[kind].filter(Boolean)];
  const lines = rows.flatMap(({ name, detail, note, nodeIds }) =>
    (nodeIds.length > 0 ? nodeIds : ['']).map((id) =>
      [nodeNames[id] ?? id, name, detail, note].slice(0, head.length),
    ),
  );
  return asCsv([head, ...lines]);
}
