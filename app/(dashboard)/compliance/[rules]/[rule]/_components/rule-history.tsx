'use client';
import { useQuery } from '@tanstack/react-query';
import { ArrowRight, History } from 'lucide-react';
import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RuleStatus } from '@/app/_components/ui/rule-status';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import type { RuleHistoryRow } from '@/common/compliance/compliance-view';
import { AppliedChanges } from './applied-changes';

interface RuleHistoryProps {
  readonly rules: string;
  readonly rule: string;
  readonly maySeeDiffs: boolean;
}

const SHOWN = 100;

/** A rule's events, newest first. */
export function RuleHistory({ rules, rule, maySeeDiffs }: RuleHistoryProps) {
  const trpc = useTRPC();
  const { data = [], refetch } = useQuery(
    trpc.compliance.history.queryOptions({ rules, rule, limit: SHOWN }),
  );
  useRuleUpdates(undefined, () => void refetch());
  return (
    <Card flush title="History" note="newest first">
      {data.length === 0 ? (
        <EmptyState icon={History} title="No events yet">
          Failures, recoveries and applied changes appear here and are retained for 90 days.
        </EmptyState>
      ) : (
        <ol className="py-1.5">
          {data.map((row) => (
            <Entry key={row.id} row={row} maySeeDiffs={maySeeDiffs} />
          ))}
        </ol>
      )}
    </Card>
  );
}

function Entry({
  row: { nodeId, nodeName, from, to, text, atMs, changes },
  maySeeDiffs,
}: {
  readonly row: RuleHistoryRow;
  readonly maySeeDiffs: boolean;
}) {
  return (
    <li className="flex flex-wrap items-start gap-x-3 gap-y-0.5 px-4 py-1.5">
      <span className="inline-flex items-center gap-1.5">
        <RuleStatus status={from} />
        <ArrowRight aria-label="became" className="size-3.5 text-ink-3" />
        <RuleStatus status={to} />
      </span>
      <Link
        href={`/nodes/${nodeId}/compliance`}
        prefetch={false}
        className="max-w-56 truncate hover:underline"
      >
        {nodeName}
      </Link>
      {text !== '' && (
        <p className="min-w-0 flex-1 basis-48 text-ink-2 [overflow-wrap:anywhere]">{text}</p>
      )}
      <RelativeTime atMs={atMs} className="ml-auto shrink-0 text-small leading-5 text-ink-3" />
      {maySeeDiffs && changes.length > 0 && <AppliedChanges nodeId={nodeId} changes={changes} />}
    </li>
  );
}
