'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { KeyRound, Plus } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { parseAsString } from 'nuqs/server';
import { NodePicker } from '@/app/_components/node-picker';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { QueryField } from '@/app/_components/ui/query-field';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { useChosenNode } from '@/app/_lib/use-chosen-node';
import { formatPlural } from '@/common/base/format';
import type { NodeRow } from '@/common/fleet/node';
import { KvDialog } from './kv-dialog';
import { KvTable } from './kv-table';

/** URL parameters. */
const kvParams = {
  /** The node to query. */
  node: parseAsString,
  /** Key prefix. */
  prefix: parseAsString.withDefault(''),
  /** The open key; empty for a new entry. */
  key: parseAsString,
};

interface KvViewProps {
  /** A subset of nodes, most recently seen first. */
  readonly nodes: readonly NodeRow[];
  /** The node to query unless the user picks another. */
  readonly zoneNodeId: string | undefined;
  readonly mayWrite: boolean;
}

const REFRESH_MS = 5_000;

/** A zone's key-value store, as seen by one of its agents. */
export function KvView({ nodes, zoneNodeId, mayWrite }: KvViewProps) {
  const [params, setParams] = useQueryStates(kvParams, { history: 'push', scroll: false });
  const node = useChosenNode(nodes, params.node ?? zoneNodeId ?? null);
  const mayEdit = useMayEdit();
  const { kv } = useTRPC();
  const paused = usePausedAtMs() !== null;
  const asked = { nodeId: node?.id ?? '', prefix: params.prefix.slice(0, 255) };
  const { data, error, refetch } = useQuery(
    kv.list.queryOptions(asked, {
      enabled: node !== undefined,
      refetchInterval: paused ? false : REFRESH_MS,
      placeholderData: keepPreviousData,
      retry: false,
    }),
  );
  useCopyCall({
    title: 'Listed values',
    path: 'kv.list',
    type: 'query',
    input: asked,
    onNode: `opsbro kv-store list ${asked.prefix}`.trim(),
  });
  return (
    <Card
      flush
      title="Key-value store"
      note={data && `zone ${data.zone}`}
      actions={
        mayEdit &&
        node !== undefined && (
          <Button icon={Plus} onClick={() => void setParams({ key: '' })}>
            Add a value
          </Button>
        )
      }
    >
      <div className="flex flex-wrap items-center gap-3 border-b border-line px-4 py-2.5">
        <QueryField
          value={params.prefix}
          onChange={(prefix) => void setParams({ prefix: prefix || null })}
          label="Key prefix"
          placeholder="Filter by key prefix…"
        />
        <div className="w-full sm:w-64">
          <NodePicker
            agentsOnly
            node={node}
            onPick={({ id }) => void setParams({ node: id })}
            isInline
          />
        </div>
      </div>
      {data === undefined || error !== null ? (
        <EmptyState icon={KeyRound} title={error === null ? 'Querying the agent' : 'No response'}>
          {error?.message}
        </EmptyState>
      ) : (
        <KvTable list={data} onOpen={(key) => void setParams({ key })} />
      )}
      {data !== undefined && data.more > 0 && (
        <p className="px-4 py-3 text-ink-2">
          {formatPlural(data.more, 'more key')}. Filter by prefix to narrow the list.
        </p>
      )}
      {node !== undefined && params.key !== null && (
        <KvDialog
          key={params.key}
          nodeId={node.id}
          name={params.key}
          mayWrite={mayWrite}
          onClose={() => {
            void setParams({ key: null });
            void refetch();
          }}
        />
      )}
    </Card>
  );
}
