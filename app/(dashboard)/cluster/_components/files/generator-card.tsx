import Link from 'next/link';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RuleNumbers, RuleStatus } from '@/app/_components/ui/rule-status';
import { useMayEdit } from '@/app/_lib/role';
import { formatCount } from '@/common/base/format';
import { parseGeneratorId } from '@/common/compliance/generator-id';
import type { GeneratorChange, GeneratorRow } from '@/common/compliance/generator-view';
import { RuleLink } from '../../../compliance/_components/rule-link';
import { AppliedChanges } from '../../../compliance/[rules]/[rule]/_components/applied-changes';
import { CurrentContent } from './current-content';

/** A generator's output path, nodes and last change. */
export function GeneratorCard({ generator }: { readonly generator: GeneratorRow }): ReactElement {
  const { rules, rule, summary, targets, counts, nodes, lastChange } = generator;
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  const unlisted = total - counts['not-eligible'] - nodes.length;
  return (
    <Card
      title={parseGeneratorId(rules) ?? rules}
      note="generated file"
      className="[overflow-wrap:anywhere]"
      actions={
        <RuleLink
          rules={rules}
          rule={rule}
          title="Details and history"
          className="whitespace-nowrap text-accent"
        />
      }
    >
      {summary !== rule && <p className="mb-3 text-ink-2">{summary}</p>}
      <dl className="grid gap-x-6 gap-y-1 sm:grid-cols-[auto_minmax(0,1fr)] sm:gap-y-3 [&_dt]:text-ink-3 max-sm:[&_dd]:mb-2">
        <dt>File</dt>
        <dd>
          {targets.length === 0 && 'Not reported. Upgrade the agents to see the path.'}
          {targets.map((target) => (
            <span key={target} className="block font-mono">
              {target}
            </span>
          ))}
        </dd>
        <dt>Status</dt>
        <dd>
          <RuleNumbers counts={counts} />
        </dd>
        {nodes.length > 0 && (
          <>
            <dt>Nodes</dt>
            <dd>
              <ul className="flex flex-wrap gap-x-6 gap-y-1">
                {nodes.map(({ nodeId, nodeName, status }) => (
                  <li key={nodeId} className="flex items-center gap-2">
                    <NodeLink nodeId={nodeId} nodeName={nodeName} />
                    <RuleStatus status={status} />
                  </li>
                ))}
                {unlisted > 0 && <li className="text-ink-3">and {formatCount(unlisted)} more</li>}
              </ul>
            </dd>
          </>
        )}
        <dt>Last change</dt>
        <dd className="min-w-0">
          {lastChange === null ? 'None in the last 90 days' : <LastChange change={lastChange} />}
        </dd>
      </dl>
    </Card>
  );
}

function LastChange({ change }: { readonly change: GeneratorChange }): ReactElement {
  const { nodeId, nodeName, atMs, changes } = change;
  const maySeeDiff = useMayEdit();
  return (
    <>
      <RelativeTime atMs={atMs} /> on <NodeLink nodeId={nodeId} nodeName={nodeName} />
      {maySeeDiff && <AppliedChanges nodeId={nodeId} changes={changes} />}
      {maySeeDiff && <CurrentContent {...change} />}
    </>
  );
}

function NodeLink({
  nodeId,
  nodeName,
}: Pick<GeneratorChange, 'nodeId' | 'nodeName'>): ReactElement {
  return (
    <Link
      href={`/nodes/${nodeId}/compliance`}
      prefetch={false}
      className="font-medium hover:underline"
    >
      {nodeName}
    </Link>
  );
}
