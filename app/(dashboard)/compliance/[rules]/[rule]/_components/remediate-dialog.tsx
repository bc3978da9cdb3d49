'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { CopyAs } from '@/app/_components/copy-as';
import { Button } from '@/app/_components/ui/button';
import { Dialog } from '@/app/_components/ui/dialog';
import { FormError } from '@/app/_components/ui/form-error';
import { RuleStatus } from '@/app/_components/ui/rule-status';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { EnforcedRules } from '@/common/compliance/reported-plan';
import { PlannedChanges } from './planned-changes';

interface RemediateDialogProps {
  readonly rules: string;
  readonly nodeId: string;
  readonly nodeName: string;
  readonly mayEnforce: boolean;
  readonly onClose: () => void;
}

/** Previews a rule file's changes on a node and offers to apply them now. */
export function RemediateDialog({
  rules,
  nodeId,
  nodeName,
  mayEnforce,
  onClose,
}: RemediateDialogProps) {
  const trpc = useTRPC();
  const input = { nodeId, rules };
  const { data: plan, error } = useQuery(
    trpc.compliance.plan.queryOptions(input, { retry: false, staleTime: 0, gcTime: 0 }),
  );
  const enforce = useMutation(trpc.compliance.enforce.mutationOptions());
  const all = plan?.flatMap(({ planned }) => planned) ?? [];
  const allowed = all.filter(({ refusal }) => refusal === '').length;
  return (
    <Dialog title={`Fix ${rules} on ${nodeName}`} onClose={onClose} className="sm:max-w-3xl">
      <div className="flex flex-col gap-5 p-4">
        {plan === undefined && error === null && <Skeleton className="h-32" />}
        {enforce.data === undefined && plan !== undefined && (
          <PlannedChanges plan={plan} nodeName={nodeName} />
        )}
        {enforce.data !== undefined && <Outcome rules={enforce.data} />}
        <FormError>{error?.message ?? enforce.error?.message}</FormError>
        {allowed > 0 && enforce.data === undefined && (
          <CopyAs path="compliance.enforce" input={input} isProven />
        )}
        <div className="flex flex-wrap items-center justify-end gap-2">
          {allowed > 0 && !mayEnforce && (
            <span className="mr-auto text-small text-ink-3">
              Applying changes requires the enforce permission. Ask an admin to grant it.
            </span>
          )}
          <Button variant="quiet" onClick={onClose}>
            Close
          </Button>
          {allowed > 0 && mayEnforce && enforce.data === undefined && (
            <Button variant="danger" busy={enforce.isPending} onClick={() => enforce.mutate(input)}>
              Apply {formatPlural(allowed, 'change')}
            </Button>
          )}
        </div>
      </div>
    </Dialog>
  );
}

/** Each rule's status after the run. */
function Outcome({ rules }: { readonly rules: EnforcedRules }) {
  return (
    <ul className="flex flex-col gap-2" aria-label="Result">
      {rules.map(({ name, title, state, reason }) => (
        <li key={name} className="flex flex-wrap items-start gap-x-3 gap-y-0.5">
          <RuleStatus status={state} />
          <span className="font-medium">{title ?? name}</span>
          {reason !== '' && (
            <span className="basis-full text-ink-2 [overflow-wrap:anywhere]">{reason}</span>
          )}
        </li>
      ))}
    </ul>
  );
}
