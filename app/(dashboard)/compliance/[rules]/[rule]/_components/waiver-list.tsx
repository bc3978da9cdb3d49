'use client';
import { useMutation } from '@tanstack/react-query';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useTRPC } from '@/app/_lib/trpc';
import { formatExact } from '@/common/base/format';
import type { Waiver } from '@/common/compliance/compliance-view';

interface WaiverListProps {
  readonly waivers: readonly Waiver[];
  readonly mayEnd: boolean;
  readonly onEnded: () => void;
}

/** A rule's waivers, if any. */
export function WaiverList({ waivers, mayEnd, onEnded }: WaiverListProps) {
  const trpc = useTRPC();
  const end = useMutation(trpc.compliance.endWaiver.mutationOptions({ onSuccess: onEnded }));
  if (waivers.length === 0) return null;
  return (
    <Card flush title="Waivers">
      <FormError>{end.error?.message}</FormError>
      <Table caption="Waivers" className="cards-on-phones">
        <TableHead columns={['Scope', 'Reason', 'Owner', 'Expires']} action="Expire" />
        <tbody>
          {waivers.map(({ id, nodeId, nodeName, group, reason, owner, createdBy, expiresMs }) => (
            <tr key={id}>
              <RowTh>{nodeId === '' ? wholeOf(group) : nodeName}</RowTh>
              <Td label="Reason" className="[overflow-wrap:anywhere]">
                {reason}
              </Td>
              <Td label="Owner">
                {owner}
                <span className="block text-small text-ink-3">waived by {createdBy}</span>
              </Td>
              <Td label="Expires" className="whitespace-nowrap">
                <time dateTime={new Date(expiresMs).toISOString()} title={formatExact(expiresMs)}>
                  {new Date(expiresMs).toISOString().slice(0, 10)}
                </time>
              </Td>
              <Td className="text-right">
                {mayEnd && (
                  <Button variant="quiet" busy={end.isPending} onClick={() => end.mutate({ id })}>
                    Expire
                  </Button>
                )}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

function wholeOf(group: string): string {
  return group === '' ? 'all nodes' : `nodes in ${group}`;
}
