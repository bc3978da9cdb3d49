'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { ClipboardCheck } from 'lucide-react';
import { parseAsString, useQueryState } from 'nuqs';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { QueryField } from '@/app/_components/ui/query-field';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import { formatCount } from '@/common/base/format';
import { type Waiver, waiverScope } from '@/common/compliance/compliance-view';
import { RuleLink } from '../../_components/rule-link';

/** All active waivers, the next to expire first. */
export function FleetWaivers({ first }: { readonly first: Waiver[] }): ReactElement {
  const { data, error, refetch } = useQuery(
    useTRPC().compliance.waivers.queryOptions(undefined, { initialData: first }),
  );
  useRuleUpdates(undefined, () => void refetch());
  const [q, setQ] = useQueryState('q', parseAsString.withDefault(''));
  const [ending, setEnding] = useState<Waiver>();
  if (error !== null)
    return <ErrorCard title="Failed to load the waivers">{error.message}</ErrorCard>;
  if (data.length === 0) {
    return (
      <EmptyState icon={ClipboardCheck} title="No active waivers">
        To accept a failure for a limited time, open its rule and select Waive.
      </EmptyState>
    );
  }
  const shown = data.filter((one) =>
    [one.rules, one.rule, one.title, waiverScope(one), one.reason, one.owner]
      .join(' ')
      .toLowerCase()
      .includes(q.toLowerCase()),
  );
  return (
    <>
      <search className="flex">
        <QueryField
          label="Filter the waivers"
          placeholder="Rule, node, owner or reason"
          value={q}
          onChange={(next) => void setQ(next)}
        />
      </search>
      <Card
        flush
        title="Active waivers"
        note={`${formatCount(shown.length)} of ${formatCount(data.length)}, next to expire first`}
      >
        <Table caption="Active waivers" className="cards-on-phones">
          <TableHead columns={['Rule', 'Scope', 'Reason', 'Owner', 'Expires']} action="Expire" />
          <tbody>
            {shown.map((waiver) => (
              <Row key={waiver.id} waiver={waiver} onEnd={() => setEnding(waiver)} />
            ))}
          </tbody>
        </Table>
      </Card>
      {ending !== undefined && (
        <EndDialog
          waiver={ending}
          onClose={() => {
            setEnding(undefined);
            void refetch();
          }}
        />
      )}
    </>
  );
}

function Row({ waiver, onEnd }: { readonly waiver: Waiver; readonly onEnd: () => void }) {
  const { rules, rule, reason, owner, createdBy, expiresMs } = waiver;
  const mayEnd = useMayEdit();
  return (
    <tr className="[overflow-wrap:anywhere]">
      <RowTh>
        {rule === '' ? (
          'All rules'
        ) : (
          <RuleLink rules={rules} rule={rule} title={waiver.title} className="font-medium" />
        )}
        <span className="block font-mono text-small text-ink-3">{rules}</span>
      </RowTh>
      <Td label="Scope">{waiverScope(waiver)}</Td>
      <Td className="sm:max-w-md">{reason}</Td>
      <Td label="Owner">
        <span className="max-sm:text-right">
          {owner}
          <span className="block text-small text-ink-3">waived by {createdBy}</span>
        </span>
      </Td>
      <Td label="Expires" className="whitespace-nowrap">
        <ExactTime atMs={expiresMs} />
      </Td>
      <Td className="text-right">{mayEnd && <Button onClick={onEnd}>Expire</Button>}</Td>
    </tr>
  );
}

function EndDialog({ waiver, onClose }: { readonly waiver: Waiver; readonly onClose: () => void }) {
  const end = useMutation(useTRPC().compliance.endWaiver.mutationOptions({ onSuccess: onClose }));
  return (
    <ConfirmDialog
      title="Expire this waiver now"
      does="Expire"
      harmless
      busy={end.isPending}
      error={end.error?.message}
      onConfirm={() => end.mutate({ id: waiver.id })}
      onClose={onClose}
    >
      <p>
        {waiver.title || waiver.rule || waiver.rules} will be scored again on {waiverScope(waiver)}.
        If it is enforced, nodes will remediate it.
      </p>
    </ConfirmDialog>
  );
}
