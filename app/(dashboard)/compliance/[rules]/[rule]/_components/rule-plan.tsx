import { CodeLine } from '@/app/_components/ui/code-line';
import type { ReportedPlan } from '@/common/compliance/reported-plan';
import { PlannedChange } from './planned-changes';

interface RulePlanProps {
  readonly rules: string;
  readonly plan: ReportedPlan[number];
  readonly nodeName: string;
}

/** A rule's changes in order, and the commands that apply or allow them. */
export function RulePlan(props: RulePlanProps) {
  const { state, reason, planned } = props.plan;
  if (state === 'compliant') return <p>{props.nodeName} now complies with this rule.</p>;
  return (
    <>
      {reason !== '' && <p className="text-ink-2 [overflow-wrap:anywhere]">{reason}</p>}
      {planned.map((change, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a command may appear twice
        <PlannedChange key={at} change={change} verb="plan" />
      ))}
      {planned.length > 0 && <FixCommands {...props} />}
      {planned.length === 0 && state === 'drifted' && <p>This requires manual remediation.</p>}
    </>
  );
}

function FixCommands({ rules, plan: { fix, planned }, nodeName }: RulePlanProps) {
  if (fix === undefined) {
    const refusal = planned.find((change) => change.refusal !== '')?.refusal;
    return (
      <p className="text-ink-2">
        {refusal && `Not applied: ${refusal}. `}Upgrade the agent on {nodeName} to get the shell
        command and to fix single rules.
      </p>
    );
  }
  const { command, refusal, allowCommand } = fix;
  const local = rules.includes('.generators.')
    ? 'opsbro generators state --show-diff'
    : 'opsbro compliance plan';
  return (
    <>
      <div className="flex flex-col gap-1.5">
        <p className="font-medium">
          {command === '' ? 'To see the full fix' : 'To fix it yourself'}, run as root on {nodeName}
          :
        </p>
        <CodeLine wrapped text={command || local} copyLabel="Copy the fix command" />
      </div>
      {allowCommand !== '' && (
        <div className="flex flex-col gap-1.5">
          <p className="font-medium">
            This host does not allow OpsBro to make the change. To enable Fix now, run:
          </p>
          <CodeLine wrapped text={allowCommand} copyLabel="Copy the allow command" />
        </div>
      )}
      {allowCommand === '' && refusal !== '' && (
        <p className="text-warning [overflow-wrap:anywhere]">Fix now is unavailable: {refusal}</p>
      )}
    </>
  );
}
