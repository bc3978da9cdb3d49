import { GitCompareArrows } from 'lucide-react';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { isMissing } from '@/app/_lib/is-missing';
import { pastMoment } from '@/app/_lib/past-moment';
import { serverApi } from '@/app/_lib/server-api';
import { serverNowMs } from '@/app/_lib/server-now';
import { CompareForm } from './_components/compare-form';
import { PartDifferences } from './_components/part-differences';

type SearchParam = string | string[] | undefined;

export const metadata = { title: 'Compare nodes' };

export default async function ComparePage({ searchParams }: PageProps<'/nodes/compare'>) {
  await requireUser('/nodes/compare');
  const params = await searchParams;
  const api = await serverApi();
  const sideOf = async (id: SearchParam, at: SearchParam) => {
    const wanted = typeof id === 'string' ? id.slice(0, 64) : '';
    const node = wanted === '' ? undefined : await api.nodes.find({ nodeId: wanted }).catch(none);
    return { node, atMs: pastMoment(at, serverNowMs()) };
  };
  const left = await sideOf(params.left, params.leftAt);
  const right = await sideOf(params.right, params.rightAt);
  const parts =
    left.node !== undefined && right.node !== undefined
      ? await api.history.compare({ left: momentOf(left), right: momentOf(right) })
      : undefined;
  return (
    <>
      <PageHeader
        title="Compare nodes"
        trail={[{ href: '/nodes', label: 'Nodes' }]}
        note="Compare two nodes, or one node at two points in time."
      />
      <CompareForm key={JSON.stringify(params)} left={left} right={right} />
      {parts === undefined ? (
        <div className="rounded-lg border border-line bg-surface">
          <EmptyState icon={GitCompareArrows} title="Select two nodes">
            Select a node on each side to see differences in facts, groups, packages, parameters,
            checks, rules and files.
          </EmptyState>
        </div>
      ) : (
        parts.map((part) => <PartDifferences key={part.part} difference={part} />)
      )}
    </>
  );
}

/** If the node does not exist, the page prompts for another. */
function none(error: unknown): undefined {
  if (isMissing(error)) return undefined;
  throw error;
}

function momentOf<Node extends { readonly id: string }>(side: {
  readonly node: Node | undefined;
  readonly atMs: number | undefined;
}) {
  const nodeId = side.node?.id ?? '';
  return side.atMs === undefined ? { nodeId } : { nodeId, atMs: side.atMs };
}
