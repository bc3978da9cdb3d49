import { RuleStatus } from '@/app/_components/ui/rule-status';
import type { ReportedPlan } from '@/common/compliance/reported-plan';

interface PlannedChangesProps {
  readonly plan: ReportedPlan;
  readonly nodeName: string;
}

type Planned = ReportedPlan[number]['planned'][number];

/** A file's non-compliant rules, each with its changes in order. */
export function PlannedChanges({ plan, nodeName }: PlannedChangesProps) {
  const open = plan.filter(({ state }) => state !== 'compliant' && state !== 'not-eligible');
  if (open.length === 0) return <p>{nodeName} now complies with these rules.</p>;
  return (
    <ul className="flex flex-col gap-5">
      {open.map(({ name, title, state, reason, planned }) => (
        <li key={name} className="flex min-w-0 flex-col gap-2">
          <h3 className="flex flex-wrap items-center gap-x-3 gap-y-1 font-medium">
            {title ?? name}
            <RuleStatus status={state} />
          </h3>
          {reason !== '' && <p className="text-ink-2 [overflow-wrap:anywhere]">{reason}</p>}
          {planned.length === 0 && <p className="text-ink-2">This requires manual remediation.</p>}
          {planned.map((change, at) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: a command may appear twice
            <PlannedChange key={at} change={change} verb="plan" />
          ))}
        </li>
      ))}
    </ul>
  );
}

interface PlannedChangeProps {
  readonly change: Planned;
  /** Verb of the CLI command that shows private content on the node. */
  readonly verb: string;
}

/** A change with its diff. */
export function PlannedChange({
  change: { text, diff, refusal, isPrivate },
  verb,
}: PlannedChangeProps) {
  return (
    <div className="min-w-0">
      <p className="font-mono [overflow-wrap:anywhere]">{text}</p>
      {refusal !== '' && <p className="text-warning">Not applied: {refusal}</p>}
      {isPrivate && (
        <p className="text-small text-ink-3">
          The file is not world-readable. To see its content, run opsbro compliance {verb} on the
          node.
        </p>
      )}
      {diff !== '' && <Diff text={diff} />}
    </div>
  );
}

/** Marks changes with both signs and colour. */
function Diff({ text }: { readonly text: string }) {
  return (
    <pre className="mt-1.5 rounded-md bg-canvas px-3 py-2 font-mono text-small leading-5 whitespace-pre-wrap [overflow-wrap:anywhere]">
      {text.split('\n').map((line, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines have no stable ID
        <span key={at} className={`block ${COLOURS[line[0] ?? ''] ?? ''}`}>
          {line === '' ? ' ' : line}
        </span>
      ))}
    </pre>
  );
}

const COLOURS: Readonly<Record<string, string>> = {
  '+': 'text-ok',
  '-': 'text-critical',
  '@': 'text-ink-3',
};
