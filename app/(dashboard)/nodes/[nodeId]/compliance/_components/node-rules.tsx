'use client';
import { useQuery } from '@tanstack/react-query';
import { ClipboardCheck } from 'lucide-react';
import { Evidence } from '@/app/_components/rule-evidence';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RuleBar, RuleStatus } from '@/app/_components/ui/rule-status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import { FoldedRules } from '@/app/(dashboard)/compliance/_components/folded-rules';
import { RuleLink } from '@/app/(dashboard)/compliance/_components/rule-link';
import { NO_RULES, RULE_STATUSES } from '@/common/compliance/compliance-view';
import type { ReportedRule, RulesDescriptor } from '@/common/compliance/reported-rules';

interface NodeRulesProps {
  readonly nodeId: string;
  readonly first: readonly RulesDescriptor[];
}

/** A node's last reported rules, failing first. */
export function NodeRules({ nodeId, first }: NodeRulesProps) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(
    trpc.compliance.onNode.queryOptions({ nodeId }, { initialData: [...first] }),
  );
  useRuleUpdates([nodeId], () => void refetch());
  useCopyCall({
    title: 'Node compliance',
    path: 'compliance.onNode',
    type: 'query',
    input: { nodeId },
    onNode: 'opsbro compliance state',
  });
  if (error !== null) {
    return <ErrorCard title="Failed to load the rules">{error.message}</ErrorCard>;
  }
  if (data.length === 0) {
    return (
      <EmptyState icon={ClipboardCheck} title="No rules apply to this node yet">
        Rules from packs appear within a minute of the agent’s first report.
      </EmptyState>
    );
  }
  const rules = data
    .flatMap((file) => file.rules.map((rule) => ({ ...rule, file: file.id })))
    .sort(
      (one, other) =>
        RULE_STATUSES.indexOf(one.state) - RULE_STATUSES.indexOf(other.state) ||
        other.sinceMs - one.sinceMs,
    );
  const counts = { ...NO_RULES };
  for (const { state } of rules) counts[state] += 1;
  return (
    <>
      <Card title="Rules">
        <RuleBar counts={counts} hasLegend />
      </Card>
      <FoldedRules
        rules={rules}
        has={({ state }, status) => state === status}
        table={(some, caption) => (
          <div className="rounded-lg border border-line bg-surface">
            <Table
              caption={caption}
              className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
            >
              <TableHead columns={['Rule', 'Status', 'Evidence', 'Since']} />
              <tbody>
                {some.map((rule) => (
                  <Row key={`${rule.file} ${rule.name}`} rules={rule.file} rule={rule} />
                ))}
              </tbody>
            </Table>
          </div>
        )}
      />
    </>
  );
}

function Row({ rules, rule }: { readonly rules: string; readonly rule: ReportedRule }) {
  return (
    <tr className="align-top hover:bg-hover/60">
      <RowTh className="align-top sm:w-80">
        <RuleLink rules={rules} rule={rule.name} title={rule.title} className="font-medium" />
      </RowTh>
      <Td className="align-top">
        <RuleStatus status={rule.state} />
      </Td>
      <Td className="align-top">
        <Evidence {...rule} />
      </Td>
      <Td label="Since" className="align-top whitespace-nowrap text-ink-2">
        <RelativeTime atMs={rule.sinceMs} />
      </Td>
    </tr>
  );
}
