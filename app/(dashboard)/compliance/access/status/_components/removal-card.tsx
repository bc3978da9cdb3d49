'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RuleStatus } from '@/app/_components/ui/rule-status';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import { isConfirmed, type RemovalNode } from '@/common/compliance/access/access-removal';
import { RULE_STATUSES, type RuleStatusName } from '@/common/compliance/compliance-view';
import { confirmedText } from '../../_components/confirmed-text';
import { usePage } from '../../_components/use-page';
import { RestoringRules } from './restoring-rules';

/** Each failing node on a page is asked for its plan. */
const NODES_PER_PAGE = 20;
/** A node that stops reporting causes no update. */
const REFRESH_MS = 30_000;

const NOTES: Readonly<Partial<Record<RuleStatusName, string>>> = {
  pending: 'The node has not run the rule yet.',
  'no-report': 'The node is not reporting. It gets the rule when it reconnects.',
  'not-eligible': 'The rule applies only to Linux.',
  waived: 'A waiver stops the rule from being enforced.',
};

/** One removal with each node's result, unconfirmed nodes first. */
export function RemovalCard({ rules }: { readonly rules: string }): ReactElement {
  const isPaused = usePausedAtMs() !== null;
  const { data, error, refetch } = useQuery(
    useTRPC().hostAccess.removal.queryOptions(
      { rules },
      { retry: false, refetchInterval: isPaused ? false : REFRESH_MS },
    ),
  );
  useRuleUpdates(undefined, () => void refetch());
  const rank = ({ status }: RemovalNode) =>
    RULE_STATUSES.indexOf(status === 'fixed' ? 'compliant' : status);
  const nodes = (data?.nodes ?? []).toSorted((one, other) => rank(one) - rank(other));
  const [shown, pages] = usePage(nodes, NODES_PER_PAGE);
  if (error !== null)
    return <ErrorCard title="Failed to load the removal">{error.message}</ErrorCard>;
  if (data === undefined) return <Skeleton className="h-40" />;
  const total = nodes.filter(({ status }) => status !== 'not-eligible').length;
  const confirmed = nodes.filter(isConfirmed);
  const withOtherSources = confirmed.filter(({ hasOtherSources }) => hasOtherSources).length;
  return (
    <div className="flex flex-col gap-4 [&_h2]:[overflow-wrap:anywhere]">
      <Card flush title={data.summary}>
        <div className="flex flex-wrap items-center justify-between gap-2 border-b border-line px-4 py-2">
          <p role="status">
            Confirmed by {confirmedText({ confirmed: confirmed.length, withOtherSources, total })}
          </p>
          <EndButton rules={rules} />
        </div>
        <Table caption={data.summary} className="cards-on-phones">
          <TableHead columns={['Node', 'Status', 'Details']} />
          <tbody>
            {shown.map((node) => (
              <Row key={node.id} rules={rules} node={node} />
            ))}
          </tbody>
        </Table>
      </Card>
      {pages}
    </div>
  );
}

function Row({ rules, node }: { readonly rules: string; readonly node: RemovalNode }) {
  const { id, name, status, evidence, hasOtherSources, otherSources } = node;
  const confirmed = hasOtherSources ? (
    <Status kind="warning" word="Confirmed for local files" />
  ) : (
    <Status kind="ok" word="Confirmed" />
  );
  return (
    <tr>
      <RowTh className="font-medium">
        <Link href={`/nodes/${id}/compliance`} prefetch={false} className="hover:underline">
          {name}
        </Link>
      </RowTh>
      <Td className="whitespace-nowrap">
        {isConfirmed(node) ? confirmed : <RuleStatus status={status} />}
      </Td>
      <Td className="text-ink-2 [overflow-wrap:anywhere] sm:w-2/3">
        {!isConfirmed(node) && <p>{NOTES[status] ?? evidence}</p>}
        {otherSources.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {status === 'drifted' && <AllowCommand key={evidence} nodeId={id} rules={rules} />}
      </Td>
    </tr>
  );
}

function AllowCommand(input: { readonly nodeId: string; readonly rules: string }) {
  const { data, error } = useQuery(
    useTRPC().compliance.plan.queryOptions(input, { retry: false, staleTime: 0 }),
  );
  if (error !== null) return <p>Failed to get the command that allows it: {error.message}</p>;
  const command = data?.map(({ fix }) => fix?.allowCommand).find(Boolean);
  if (command === undefined) return null;
  return (
    <div className="my-1">
      <p className="mb-1 text-ink">This host does not allow the change yet. Run on it:</p>
      <CodeLine wrapped text={command} copyLabel="Copy the command" />
    </div>
  );
}

function EndButton({ rules }: { readonly rules: string }) {
  const router = useRouter();
  const [isOpen, setOpen] = useState(false);
  const end = useMutation(
    useTRPC().hostAccess.endRemoval.mutationOptions({
      onSuccess: ({ pending }) =>
        router.push(pending === '' ? '/compliance/access?view=removals' : '/deployments'),
    }),
  );
  return (
    <>
      <Button onClick={() => setOpen(true)}>Stop enforcing</Button>
      {isOpen && (
        <ConfirmDialog
          title="Stop enforcing this removal"
          does="Stop enforcing"
          harmless
          busy={end.isPending}
          error={end.error?.message}
          onConfirm={() => end.mutate({ rules })}
          onClose={() => setOpen(false)}
        >
          <p>This deletes the rule. Nodes that have not confirmed keep the access.</p>
          <RestoringRules rules={rules} />
        </ConfirmDialog>
      )}
    </>
  );
}
