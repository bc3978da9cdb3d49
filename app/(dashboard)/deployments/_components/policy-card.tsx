'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckField } from '@/app/_components/ui/check-field';
import { FormError } from '@/app/_components/ui/form-error';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import { frozenBy, type RolloutPolicy } from '@/common/packs/rollout-policy';
import { LocalTime } from '../../alerts/_components/local-time';
import { FreezeDialog } from './freeze-dialog';

interface PolicyCardProps {
  readonly first: RolloutPolicy;
  /** Admins only, after reauthentication. */
  readonly mayChange: boolean;
}

/** Deployment freezes and approval requirements. */
export function PolicyCard({ first, mayChange }: PolicyCardProps) {
  const { rollouts } = useTRPC();
  const { data: policy, refetch } = useQuery(
    rollouts.policy.queryOptions(undefined, { initialData: first }),
  );
  const saving = useMutation(rollouts.setPolicy.mutationOptions({ onSettled: () => refetch() }));
  const [isAdding, setIsAdding] = useState(false);
  const isFrozen = useNow((nowMs) => frozenBy(policy, nowMs) !== undefined);
  const { needsApproval, freezes } = policy;
  return (
    <Card flush title="Deployment policy" note={isFrozen ? 'freeze active' : 'no active freeze'}>
      <div className="flex flex-col gap-3 p-4">
        {mayChange ? (
          <CheckField
            label="Require approval from a second user before deploying"
            checked={needsApproval}
            onChange={(wanted) =>
              saving.mutate({ ...policy, needsApproval: wanted, before: policy })
            }
          />
        ) : (
          <p>
            {needsApproval
              ? 'Deployments require approval from a second user.'
              : 'Deployments do not require approval.'}
          </p>
        )}
        <FormError>{saving.error?.message}</FormError>
        {freezes.length === 0 && (
          <p className="text-ink-2">
            No change freezes. During a freeze, no new wave starts, but failed rollouts are still
            rolled back.
          </p>
        )}
        {mayChange && (
          <div>
            <Button onClick={() => setIsAdding(true)}>Add a freeze</Button>
          </div>
        )}
      </div>
      {freezes.length > 0 && (
        <Freezes
          freezes={freezes}
          onRemove={
            mayChange
              ? (name) =>
                  saving.mutate({
                    ...policy,
                    before: policy,
                    freezes: freezes.filter((freeze) => freeze.name !== name),
                  })
              : undefined
          }
        />
      )}
      {isAdding && (
        <FreezeDialog
          policy={policy}
          onClose={() => {
            setIsAdding(false);
            void refetch();
          }}
        />
      )}
    </Card>
  );
}

interface FreezesProps extends Pick<RolloutPolicy, 'freezes'> {
  readonly onRemove: ((name: string) => void) | undefined;
}

function Freezes({ freezes, onRemove }: FreezesProps) {
  return (
    <Table caption="Freezes" className="[&_tbody_tr:last-child>*]:border-b-0">
      <TableHead
        columns={['Freeze', 'Schedule']}
        {...(onRemove !== undefined && { action: 'Actions' })}
      />
      <tbody>
        {freezes.map(({ name, startsMs, durationMs, recurrence }) => (
          <tr key={name}>
            <RowTh className="min-w-24 [overflow-wrap:anywhere]">{name}</RowTh>
            <Td>
              <LocalTime
                atMs={startsMs}
                untilMs={startsMs + durationMs}
                timeZone={recurrence?.timeZone}
              />
              {recurrence !== null && (
                <span className="block font-mono text-small text-ink-3">{recurrence.rule}</span>
              )}
              <WarningList warnings={recurrenceWarnings(recurrence)} />
            </Td>
            {onRemove !== undefined && (
              <Td numeric>
                <Button variant="quiet" onClick={() => onRemove(name)}>
                  Remove
                </Button>
              </Td>
            )}
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
