'use client';
import { useQuery } from '@tanstack/react-query';
import { ClipboardCheck } from 'lucide-react';
import { Evidence } from '@/app/_components/rule-evidence';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RuleStatus } from '@/app/_components/ui/rule-status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import { RuleLink } from '@/app/(dashboard)/compliance/_components/rule-link';
import { RULE_STATUSES } from '@/common/compliance/compliance-view';
import type { ReportedRule, RulesDescriptor } from '@/common/compliance/reported-rules';

interface NodeRulesProps {
  readonly nodeId: string;
  readonly first: readonly RulesDescriptor[];
}

/** A node's last reported rules, by file. */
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
  return [...data]
    .sort((one, other) => worstOf(one) - worstOf(other) || one.id.localeCompare(other.id))
    .map((file) => <FileCard key={file.id} file={file} />);
}

function worstOf({ rules }: RulesDescriptor): number {
  return Math.min(...rules.map(({ state }) => RULE_STATUSES.indexOf(state)));
}

function FileCard({ file }: { readonly file: RulesDescriptor }) {
  return (
    <Card flush title={file.summary} note={<span className="font-mono">{file.id}</span>}>
      <Table caption={file.summary} className="cards-on-phones">
        <TableHead columns={['Rule', 'State', 'Evidence', 'Since']} />
        <tbody>
          {file.rules.map((rule) => (
            <Row key={rule.name} rules={file.id} rule={rule} />
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

function Row({ rules, rule }: { readonly rules: string; readonly rule: ReportedRule }) {
  return (
    <tr className="align-top hover:bg-hover/60">
      <RowTh className="align-top sm:w-80">
        <RuleLink rules={rules} rule={rule.name} title={rule.title} className="font-medium" />
        <span className="block text-small text-ink-3">{rule.why}</span>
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
