import { useMutation } from '@tanstack/react-query';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import { stateLabel } from '@/common/compliance/compliance';
import { type FleetPreview, isNoChange, type PackPreview } from '@/common/packs/pack-preview';
import type { PackDraft } from '@/common/packs/pack-revision';

interface PushPreviewProps {
  readonly draft: PackDraft;
  readonly disabled: boolean;
}

/** Dry run of a push on each node. */
export function PushPreview({ draft, disabled }: PushPreviewProps) {
  const { packs } = useTRPC();
  const asking = useMutation(packs.preview.mutationOptions());
  // The result is outdated if the draft changed after the request.
  const isOld = JSON.stringify(asking.variables) !== JSON.stringify(draft);
  return (
    <div className="flex flex-col items-start gap-3">
      <Button busy={asking.isPending} disabled={disabled} onClick={() => asking.mutate(draft)}>
        Preview changes
      </Button>
      <FormError>{asking.error?.message}</FormError>
      {asking.data !== undefined && !isOld && <FleetPreviewResult preview={asking.data} />}
    </div>
  );
}

function FleetPreviewResult({
  preview: { answers, silent, faults, warnings },
}: {
  readonly preview: FleetPreview;
}) {
  return (
    <ul aria-label="Change preview" className="flex w-full flex-col gap-3">
      {faults.map((fault) => (
        <li key={fault} className="text-critical [overflow-wrap:anywhere]">
          Cannot be deployed: {fault}
        </li>
      ))}
      {warnings.length > 0 && (
        <li>
          <WarningList warnings={warnings} />
        </li>
      )}
      {answers.map(({ nodes, preview }) => (
        <li key={nodes[0]?.nodeId} className="rounded-md border border-line p-3">
          <p className="font-medium [overflow-wrap:anywhere]">
            {formatPlural(nodes.length, 'node')}: {namesOf(nodes)}
          </p>
          <Changes preview={preview} />
        </li>
      ))}
      {silent.map(({ nodeId, name, reason }) => (
        <li key={nodeId} className="rounded-md border border-line p-3 text-ink-2">
          {name}: preview unavailable. {reason}
        </li>
      ))}
      {answers.length + silent.length === 0 && <li>No nodes in this scope.</li>}
    </ul>
  );
}

const NAMES_MAX = 5;

function namesOf(nodes: FleetPreview['silent'] | FleetPreview['answers'][number]['nodes']): string {
  const names = nodes.slice(0, NAMES_MAX).map(({ name }) => name);
  const left = nodes.length - names.length;
  return left === 0 ? names.join(', ') : `${names.join(', ')} and ${left} more`;
}

function Changes({ preview }: { readonly preview: PackPreview }) {
  if (isNoChange(preview))
    return <p className="text-ink-2">No status changes, based on the data collected so far.</p>;
  const { faults, checks, rules, unknown } = preview;
  return (
    <ul className="flex flex-col gap-1 text-ink-2 [overflow-wrap:anywhere]">
      {faults.map((fault) => (
        <li key={fault} className="text-critical">
          Would be rejected: {fault}
        </li>
      ))}
      {checks.map(({ check, before, after, output }) => (
        <li key={check}>
          Check {check}: {before} → <strong>{after}</strong> {output}
        </li>
      ))}
      {rules.map(({ rules: file, rule, before, after, reason, changes }) => (
        <li key={`${file} ${rule}`}>
          Rule {rule} of {file}: {stateLabel(before)} → <strong>{stateLabel(after)}</strong>{' '}
          {reason}
          {changes.map(({ text, diff, refusal }) => (
            <div key={text}>
              {text}
              {refusal !== '' && ` (not applied: ${refusal})`}
              {diff !== '' && (
                <pre className="max-h-60 overflow-auto rounded-md border border-line bg-canvas p-2 text-small">
                  {diff}
                </pre>
              )}
            </div>
          ))}
        </li>
      ))}
      {unknown.map((what) => (
        <li key={what}>Unknown: {what}</li>
      ))}
    </ul>
  );
}
