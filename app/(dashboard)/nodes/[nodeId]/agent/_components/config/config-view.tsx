'use client';
import { useQuery } from '@tanstack/react-query';
import { Package } from 'lucide-react';
import { parseAsString, useQueryState } from 'nuqs';
import { Card } from '@/app/_components/ui/card';
import { CopyButton } from '@/app/_components/ui/copy-button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { Input } from '@/app/_components/ui/input';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { useGroupUpdates } from '@/app/_lib/use-group-updates';
import { formatPlural } from '@/common/base/format';
import type { ReportedPackErrors } from '@/common/base/pack-descriptor';
import type { NodeDetail } from '@/common/fleet/node';
import type { NodeConfiguration } from '@/common/packs/configuration-view';
import { NodeGroupsCard } from './node-groups-card';
import { PackPart } from './pack-part';
import { filterPacks } from './prepare-packs';

interface ConfigViewProps {
  readonly node: NodeDetail;
  readonly first: NodeConfiguration;
}

/** A node's configuration: errors, groups with their sources, and packs with their parameters. */
export function ConfigView({ node, first }: ConfigViewProps) {
  const trpc = useTRPC();
  const query = { nodeId: node.id };
  const { data, error, refetch } = useQuery(
    trpc.configuration.onNode.queryOptions(query, { initialData: first }),
  );
  useCheckUpdates([node.id], () => void refetch());
  useGroupUpdates([node.id], () => void refetch());
  useCopyCall({
    title: 'Node configuration',
    path: 'configuration.onNode',
    type: 'query',
    input: query,
    onNode: 'opsbro packs list',
  });
  const [filter, setFilter] = useQueryState('q', parseAsString.withDefault(''));
  const packs = filterPacks(data.packs, filter);
  return (
    <>
      {error !== null && (
        <ErrorCard title="Failed to load the configuration">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {data.deploymentProblems.map((problem) => (
        <ErrorCard key={problem} title="Deployment not applied">
          {problem}
        </ErrorCard>
      ))}
      <PackErrors faults={data.faults} />
      {data.warnings.length > 0 && (
        <Card title="Pack warnings" note="These do not block deployments.">
          <PackMessages messages={data.warnings} />
        </Card>
      )}
      <NodeGroupsCard node={node} configuration={data} />
      <Card
        flush
        title="Active packs"
        note={
          data.toldMs !== null && (
            <>
              {formatPlural(data.packs.length, 'pack')}, last reported{' '}
              <RelativeTime atMs={data.toldMs} />
            </>
          )
        }
      >
        {data.packs.length === 0 ? (
          <EmptyState icon={Package} title="No packs reported yet">
            Agents report their packs on connection and whenever a pack file changes.
          </EmptyState>
        ) : (
          <>
            <div className="border-b border-line px-4 py-2.5">
              <Input
                data-filter
                type="search"
                value={filter}
                onChange={({ target }) => void setFilter(target.value || null)}
                placeholder="Filter packs and parameters"
                aria-label="Filter packs and parameters"
                className="max-w-72"
              />
            </div>
            {packs.length === 0 && <p className="px-4 py-3 text-ink-2">No matches.</p>}
            <ul className="divide-y divide-line">
              {packs.map((pack) => (
                <PackPart key={pack.name} pack={pack} isOpen={filter !== ''} />
              ))}
            </ul>
          </>
        )}
      </Card>
    </>
  );
}

/** Pack file errors with line numbers. Renders nothing if there are none. */
function PackErrors({ faults }: { faults: ReportedPackErrors['faults'] }) {
  if (faults.length === 0) return null;
  return (
    <ErrorCard title={`Pack errors in ${formatPlural(faults.length, 'file')}`}>
      <p className="mb-2">
        The last valid version of each file stays active until the error is fixed.
      </p>
      <PackMessages messages={faults} />
    </ErrorCard>
  );
}

function PackMessages({ messages }: { messages: ReportedPackErrors['faults'] }) {
  return (
    <ul className="flex flex-col gap-2">
      {messages.map(({ pack, level, path, message }) => (
        <li key={`${path} ${message}`} className="flex items-start gap-2">
          <span className="min-w-0 flex-1">
            <span className="text-small text-ink-3">
              {pack}, level {level}
            </span>
            <code className="block font-mono text-small whitespace-pre-wrap [overflow-wrap:anywhere]">
              {message}
            </code>
          </span>
          <CopyButton text={message} label="Copy message" />
        </li>
      ))}
    </ul>
  );
}
