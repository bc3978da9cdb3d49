'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { parseAsString, parseAsStringLiteral, useQueryStates } from 'nuqs';
import type { ReactElement } from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { FormError } from '@/app/_components/ui/form-error';
import { QueryField } from '@/app/_components/ui/query-field';
import { Segmented } from '@/app/_components/ui/segmented';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural, NOT_KNOWN } from '@/common/base/format';
import { pendingNote, pendingText } from '@/common/patching/patch-run';
import { InventoryTable } from '../../nodes/inventory/_components/inventory-table';
import { patchPath } from './patch-path';

const VIEWS = [
  { value: 'node', label: 'By node' },
  { value: 'package', label: 'By package' },
] as const;

const PARAMS = {
  by: parseAsStringLiteral(VIEWS.map(({ value }) => value)).withDefault('node'),
  q: parseAsString.withDefault(''),
  group: parseAsString.withDefault(''),
};

const LIVE = { retry: false, refetchInterval: 30_000, placeholderData: keepPreviousData } as const;

interface Filter {
  readonly q: string;
  readonly group: string;
}

export function PendingUpdates(): ReactElement {
  const [{ by, q, group }, setParams] = useQueryStates(PARAMS);
  return (
    <section className="flex flex-col gap-3">
      <h2 className="font-medium">Pending updates</h2>
      <div className="flex flex-wrap items-start gap-3">
        <Segmented
          label="Pending updates"
          options={VIEWS}
          value={by}
          onChange={(next) => void setParams({ by: next, q: '' })}
        />
        <QueryField
          label="Filter the updates"
          placeholder={by === 'node' ? 'Node' : 'Package or version'}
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
      {by === 'node' ? <ByNode q={q} group={group} /> : <ByPackage q={q} group={group} />}
    </section>
  );
}

function ByPackage({ q, group }: Filter): ReactElement {
  const input = { kind: 'updates', query: q.slice(0, 128), group } as const;
  const { data, error } = useQuery(useTRPC().inventory.list.queryOptions(input, LIVE));
  if (error !== null) return <FormError>{error.message}</FormError>;
  return data ? <InventoryTable kind="updates" inventory={data} /> : <Skeleton className="h-40" />;
}

function ByNode({ q, group }: Filter): ReactElement {
  const mayEdit = useMayEdit();
  const input = { targets: group.trim() || '*' };
  const { data, error } = useQuery(useTRPC().patches.pending.queryOptions(input, LIVE));
  if (error !== null) return <FormError>{error.message}</FormError>;
  if (data === undefined) return <Skeleton className="h-40" />;
  const nodes = data.filter(({ name }) => name.toLowerCase().includes(q.trim().toLowerCase()));
  const count = nodes.filter(({ pending }) => (pending ?? 0) > 0).length;
  const unknown = nodes.filter(({ pending }) => pending === null).length;
  return (
    <>
      <p role="status" className="text-ink-2">
        Updates are pending on {count} of {formatPlural(nodes.length, 'node')}, according to their
        cached package lists.
        {unknown > 0 && ` They are unknown on ${formatPlural(unknown, 'node')}.`}
      </p>
      <div className="rounded-lg border border-line bg-surface">
        <Table caption="Nodes" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
          <TableHead columns={['Node', 'Updates', 'Security', 'Reboot', 'Agent']} action="Patch" />
          <tbody>
            {nodes.map(({ nodeId, name, ...node }) => (
              <tr key={nodeId} className="[overflow-wrap:anywhere] hover:bg-hover/60">
                <RowTh className="font-medium">
                  <Link
                    href={`/nodes/${nodeId}`}
                    prefetch={false}
                    className="text-accent hover:underline"
                  >
                    {name}
                  </Link>
                </RowTh>
                <Td label="Updates">
                  {pendingText(node, 'pending')}
                  {pendingNote(node) !== '' && (
                    <p className="text-small text-warning">{pendingNote(node)}</p>
                  )}
                </Td>
                <Td label="Security" className={node.security > 0 ? 'text-warning' : ''}>
                  {pendingText(node, 'security')}
                </Td>
                <Td label="Reboot" className={node.needsReboot ? 'text-warning' : 'text-ink-3'}>
                  {node.needsReboot ? 'Required' : NOT_KNOWN}
                </Td>
                <Td label="Agent">{node.agentVersion || NOT_KNOWN}</Td>
                <Td className="sm:text-right">
                  {mayEdit && (
                    <Link
                      href={patchPath(nodeId, name)}
                      prefetch={false}
                      aria-label={`Patch ${name}`}
                      className="touch-target text-accent hover:underline"
                    >
                      Patch
                    </Link>
                  )}
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      </div>
    </>
  );
}
