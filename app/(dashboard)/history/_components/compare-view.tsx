import { GitCompareArrows } from 'lucide-react';
import type { SearchParams } from 'nuqs/server';
import type { ReactElement } from 'react';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { PageHeader } from '@/app/_components/ui/page-header';
import { isMissing } from '@/app/_lib/is-missing';
import { pastMoment } from '@/app/_lib/past-moment';
import { serverApi } from '@/app/_lib/server-api';
import { serverNowMs } from '@/app/_lib/server-now';
import { DAY_MS } from '@/common/base/duration';
import { RECORDING_DELAY_MS } from '@/common/fleet/host-difference';
import { ChangedNodes } from './changed-nodes';
import { CompareForm, type Side } from './compare-form';
import { PartDifferences } from './part-differences';

/** Compares two nodes, one node at two times, or the fleet at two times. */
export async function CompareView({
  params,
}: {
  readonly params: SearchParams;
}): Promise<ReactElement> {
  const api = await serverApi();
  const sideOf = async (id: SearchParams[string], at: SearchParams[string]): Promise<Side> => {
    const wanted = typeof id === 'string' ? id.slice(0, 64) : '';
    const node = wanted === '' ? undefined : await api.nodes.find({ nodeId: wanted }).catch(none);
    return { node, atMs: pastMoment(at, serverNowMs()) };
  };
  const left = await sideOf(params.left, params.leftAt ?? params.from ?? params.at);
  const right = await sideOf(params.right, params.rightAt ?? params.to);
  const isOfFleet = left.node === undefined && right.node === undefined;
  const toMs = right.atMs ?? serverNowMs();
  const fromMs = isOfFleet ? await recordedStart(left.atMs ?? toMs - DAY_MS, toMs) : left.atMs;
  return (
    <>
      <PageHeader
        title="Compare"
        trail={[{ href: '/history', label: 'History' }]}
        note="Select two nodes, or two times for one node or for all."
      />
      <CompareForm key={JSON.stringify(params)} left={{ ...left, atMs: fromMs }} right={right} />
      {isOfFleet ? (
        <ChangedNodes
          changes={await api.history.changes({ fromMs: fromMs ?? toMs, toMs })}
          isUpToNow={right.atMs === undefined}
        />
      ) : (
        <NodeDifferences left={left} right={right} />
      )}
    </>
  );
}

/** Limits a period to the recorded history. A new node's first snapshots are incomplete. */
async function recordedStart(fromMs: number, toMs: number): Promise<number> {
  const { sinceMs } = await (await serverApi()).history.changes({ fromMs: toMs, toMs });
  return Math.min(toMs, Math.max(fromMs, (sinceMs ?? toMs) + RECORDING_DELAY_MS));
}

async function NodeDifferences({ left, right }: Record<'left' | 'right', Side>) {
  if (left.node === undefined || right.node === undefined)
    return (
      <EmptyState icon={GitCompareArrows} title="Select a node on each side">
        Facts, groups, packages, parameters, checks, rules and files are compared.
      </EmptyState>
    );
  const parts = await (await serverApi()).history.compare({
    left: { nodeId: left.node.id, atMs: left.atMs },
    right: { nodeId: right.node.id, atMs: right.atMs },
  });
  return parts.map((part) => <PartDifferences key={part.part} difference={part} />);
}

/** If the node does not exist, the page prompts for another. */
function none(error: unknown): undefined {
  if (isMissing(error)) return undefined;
  throw error;
}
