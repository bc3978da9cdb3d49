'use client';
import { useQuery } from '@tanstack/react-query';
import { parseAsString, useQueryState } from 'nuqs';
import { findMetrics } from '@/app/_components/find-metrics';
import { GroupSetField } from '@/app/_components/group-set-field';
import { NodePicker } from '@/app/_components/node-picker';
import { Button } from '@/app/_components/ui/button';
import { CheckField } from '@/app/_components/ui/check-field';
import { QueryField } from '@/app/_components/ui/query-field';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { cx } from '@/app/_lib/cx';
import { useTRPC } from '@/app/_lib/trpc';
import { formatCount, formatPlural } from '@/common/base/format';
import type { Catalogue } from '@/common/metrics/explore';
import { CatalogueTree } from './catalogue-tree';

interface Choice {
  readonly group: string;
  readonly node: string;
  readonly over: boolean;
}

interface CataloguePanelProps {
  readonly catalogue: Catalogue | undefined;
  readonly error: string | undefined;
  readonly group: string;
  /** Selected node ID; empty for all nodes. */
  readonly node: string;
  /** Whether to list metrics with no samples in the time range. */
  readonly over: boolean;
  readonly onChoice: (choice: Partial<Choice>) => void;
  readonly onAdd: (target: string) => void;
  /** On phones it is above the charts and collapsible. */
  readonly className?: string;
}

/** Node selector and metric catalogue. */
export function CataloguePanel(props: CataloguePanelProps) {
  const { catalogue, error, group, node, over, onChoice, onAdd, className } = props;
  const [query, setQuery] = useQueryState('q', parseAsString.withDefault(''));
  const found = findMetrics(catalogue?.metrics ?? [], query);
  return (
    <section
      aria-label="Available metrics"
      className={cx(
        'flex min-w-0 flex-col gap-3 lg:sticky lg:top-19 lg:max-h-[calc(100dvh-6rem)]',
        className,
      )}
    >
      <div className="flex flex-col gap-1.5">
        <span className="font-medium">Groups</span>
        <GroupSetField
          label="Nodes in these groups"
          placeholder="all groups"
          value={group}
          onChange={(next) => onChoice({ group: next })}
        />
      </div>
      <ChosenNode node={node} onNode={(next) => onChoice({ node: next })} />
      <QueryField
        label="Find a metric"
        placeholder="Find a metric"
        value={query}
        onChange={(text) => void setQuery(text)}
      />
      <CheckField
        label="Include inactive series"
        checked={over}
        onChange={(next) => onChoice({ over: next })}
      />
      <div className="min-h-0 overflow-y-auto max-lg:max-h-72">
        {error !== undefined && <p className="text-critical">{error}</p>}
        {catalogue === undefined && error === undefined && <Skeleton className="h-64" />}
        {catalogue !== undefined && found.length === 0 && (
          <p className="py-2 text-ink-2">
            {query === ''
              ? 'These nodes have no series in this time range.'
              : 'No matching metrics.'}
          </p>
        )}
        <CatalogueTree metrics={found} isSearch={query.trim() !== ''} onAdd={onAdd} />
      </div>
      {catalogue !== undefined && (
        <p className="text-small text-ink-3">
          {formatPlural(found.length, 'metric')} on {formatPlural(catalogue.nodes, 'node')}
          {catalogue.nodesRead < catalogue.nodes &&
            `; based on the ${formatCount(catalogue.nodesRead)} that reported most recently`}
        </p>
      )}
    </section>
  );
}

interface ChosenNodeProps {
  readonly node: string;
  readonly onNode: (nodeId: string) => void;
}

function ChosenNode({ node, onNode }: ChosenNodeProps) {
  const trpc = useTRPC();
  const { data } = useQuery(
    trpc.nodes.find.queryOptions({ nodeId: node }, { enabled: node !== '', retry: false }),
  );
  return (
    <div className="flex items-end gap-2">
      <div className="min-w-0 flex-1">
        <NodePicker
          node={node === '' ? undefined : data}
          placeholder="All nodes"
          onPick={({ id }) => onNode(id)}
        />
      </div>
      {node !== '' && (
        <Button variant="quiet" onClick={() => onNode('')}>
          All
        </Button>
      )}
    </div>
  );
}
