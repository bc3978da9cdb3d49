'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { CopyAs } from '@/app/_components/copy-as';
import { PermissionNotice } from '@/app/_components/missing-permission';
import { Evidence } from '@/app/_components/rule-evidence';
import { Button } from '@/app/_components/ui/button';
import { Dialog, DialogFooter } from '@/app/_components/ui/dialog';
import { FormError } from '@/app/_components/ui/form-error';
import { RuleStatus } from '@/app/_components/ui/rule-status';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import type { RuleMember } from '@/common/compliance/compliance-view';
import type { EnforcedRules, ReportedPlan } from '@/common/compliance/reported-plan';
import { RulePlan } from './rule-plan';

interface RemediateDialogProps {
  readonly rules: string;
  readonly rule: string;
  readonly title: string;
  readonly member: RuleMember;
  readonly mayEnforce: boolean;
  readonly onClose: () => void;
}

/** Shows how to fix one rule on a node, and applies the fix if the host allows it. */
export function RemediateDialog({
  rules,
  rule,
  title,
  member,
  mayEnforce,
  onClose,
}: RemediateDialogProps) {
  const { compliance } = useTRPC();
  const { nodeId, nodeName } = member;
  const plan = useQuery(
    compliance.plan.queryOptions({ nodeId, rules }, { retry: false, staleTime: 0, gcTime: 0 }),
  );
  const fixRule = useMutation(compliance.fix.mutationOptions());
  // Agents of version 0.1.0 can only run a whole enforcing file.
  const runFile = useMutation(compliance.enforce.mutationOptions());
  const fix = runFile.isIdle ? fixRule : runFile;
  const input = { nodeId, rules, rule };
  const planned = fix.isSuccess ? undefined : plan.data?.find(({ name }) => name === rule);
  const isAllowed = planned?.fix?.refusal === '';
  const isFileAllowed = runsOnlyWithFile(planned);
  return (
    <Dialog title={`Fix on ${nodeName}`} onClose={onClose} className="sm:max-w-3xl">
      <div className="flex flex-col gap-5 p-4">
        {fix.isSuccess ? (
          <Outcome rules={fix.data} />
        ) : (
          <div>
            <h3 className="pb-1 font-medium [overflow-wrap:anywhere]">{title}</h3>
            {planned?.state === 'drifted' && <Evidence {...member} reason={reasonOf(member)} />}
          </div>
        )}
        {planned?.fix && <PermissionNotice grant="enforce" action="Fix now" />}
        {plan.isPending && <Skeleton className="h-32" />}
        {planned && <RulePlan rules={rules} plan={planned} nodeName={nodeName} />}
        <FormError>{(plan.error ?? fix.error)?.message}</FormError>
        {isAllowed && mayEnforce && <CopyAs path="compliance.fix" input={input} isProven />}
        <DialogFooter>
          <Button variant="quiet" onClick={onClose}>
            Close
          </Button>
          {!fix.isSuccess && (
            <Button busy={plan.isFetching} onClick={() => void plan.refetch()}>
              Check again
            </Button>
          )}
          {isFileAllowed && (
            <Button
              disabled={!mayEnforce}
              busy={fix.isPending}
              onClick={() => runFile.mutate({ nodeId, rules })}
            >
              Run all of {rules}
            </Button>
          )}
          {isAllowed && (
            <Button
              variant="primary"
              disabled={!mayEnforce}
              busy={fix.isPending}
              onClick={() => fixRule.mutate(input)}
            >
              Fix now
            </Button>
          )}
        </DialogFooter>
      </div>
    </Dialog>
  );
}

/** Without differences, the reason says what a fix would repeat, such as a failed migration. */
function reasonOf({ differences, reason }: RuleMember): string {
  return differences.length === 0 ? reason : '';
}

function runsOnlyWithFile(rule: ReportedPlan[number] | undefined): boolean {
  return !rule?.fix && rule?.planned[0]?.refusal === '';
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
