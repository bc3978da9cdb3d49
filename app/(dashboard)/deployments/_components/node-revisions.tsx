import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useGroupUpdates } from '@/app/_lib/use-group-updates';
import { formatPlural } from '@/common/base/format';
import { memberStatus, serviceStatus } from '@/common/monitoring/service-status';
import { type NodeConvergence, stepText } from '@/common/packs/node-convergence';
import type { PackNodeRow } from '@/common/packs/pack-revision';
import { isUnhealthy, type NodeService } from '@/common/packs/service-health';

interface NodeRevisionsProps {
  readonly nodes: readonly PackNodeRow[];
}

const STATES = {
  converged: { kind: 'ok', word: 'Converged' },
  waiting: { kind: 'pending', word: 'Waiting' },
  blocked: { kind: 'critical', word: 'Blocked' },
  unknown: { kind: 'unknown', word: 'Unknown' },
} as const;

const REFRESH_MS = 10_000;

/** Counts converged nodes and passing services, and lists the other nodes with a reason. */
export function NodeRevisions({ nodes }: NodeRevisionsProps) {
  const converged = nodes.filter(({ convergence }) => convergence.state === 'converged');
  const others = nodes.filter(
    ({ convergence, services = [] }) =>
      convergence.state !== 'converged' || services.some(isUnhealthy),
  );
  return (
    <>
      <div className="flex flex-wrap gap-x-5 gap-y-1 p-4">
        <Status
          kind={converged.length === nodes.length && nodes.length > 0 ? 'ok' : 'pending'}
          word={`${converged.length} of ${formatPlural(nodes.length, 'node')} converged`}
        />
        <ServiceSummary services={nodes.flatMap(({ services = [] }) => services)} />
      </div>
      {others.length > 0 && (
        <Table
          caption="Nodes that have not converged or have an unhealthy service"
          className="cards-on-phones border-t border-line"
        >
          <TableHead columns={['Node', 'Status', 'Unhealthy services', 'Running', 'Reason']} />
          <tbody>
            {others.map((node) => (
              <tr key={node.nodeId}>
                <RowTh>
                  <Link
                    href={`/nodes/${node.nodeId}`}
                    className="font-medium hover:underline sm:whitespace-nowrap"
                  >
                    {node.name}
                  </Link>
                </RowTh>
                <Td label="Status">
                  <Status {...STATES[node.convergence.state]} />
                </Td>
                <Td label="Unhealthy services">
                  <div className="flex flex-wrap gap-x-3 gap-y-1">
                    {node.services?.filter(isUnhealthy).map(({ name, health }) => {
                      const { kind, word } = memberStatus({ health }, true);
                      return <Status key={name} kind={kind} word={`${name}: ${word}`} />;
                    })}
                  </div>
                </Td>
                <Td label="Running" className="whitespace-nowrap">
                  {node.revision === 0 ? 'none' : `revision ${node.revision}`}
                  {node.status === 'partial' && ', partly applied'}
                </Td>
                <Td className="[overflow-wrap:anywhere]">
                  <Reason {...node.convergence} />
                  {node.services?.filter(isUnhealthy).map(({ name, reason }) => (
                    <span key={name} className="block">
                      {reason}
                    </span>
                  ))}
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </>
  );
}

/** The status of the services that these nodes run, as every other page shows it. */
function ServiceSummary({ services }: { readonly services: readonly NodeService[] }) {
  const { data = [], refetch } = useQuery(
    useTRPC().roles.list.queryOptions(
      { detected: true },
      { gcTime: 0, refetchInterval: usePausedAtMs() === null && REFRESH_MS },
    ),
  );
  useGroupUpdates(undefined, () => void refetch({ cancelRefetch: false }));
  const names = new Set(services.map(({ name }) => name));
  const shown = data.filter(({ name }) => names.has(name));
  if (shown.length === 0) return null;
  return (
    <ul aria-label="Services" className="flex flex-wrap gap-x-5 gap-y-1">
      {shown.map((service) => {
        const { kind, word } = serviceStatus(service);
        return (
          <li key={service.name}>
            <Link
              href={`/cluster/services/${encodeURIComponent(service.name)}`}
              prefetch={false}
              className="hover:underline"
            >
              <Status kind={kind} word={`${service.name}: ${word}`} />
            </Link>
          </li>
        );
      })}
    </ul>
  );
}

function Reason({ reason, steps }: NodeConvergence) {
  if (steps.length < 2) return reason;
  return (
    <details>
      <summary className="cursor-pointer">{reason}</summary>
      <ul className="flex flex-col gap-1 py-1 text-ink-2">
        {steps.slice(1).map((step) => (
          <li key={`${step.rules} ${step.rule}`}>{stepText(step)}</li>
        ))}
      </ul>
    </details>
  );
}
