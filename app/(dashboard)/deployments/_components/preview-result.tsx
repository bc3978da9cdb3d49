import type { ReactElement } from 'react';
import { CodeLine } from '@/app/_components/ui/code-line';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { StatusIcon } from '@/app/_components/ui/status';
import { WarningList } from '@/app/_components/ui/warning-list';
import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import { type FleetPreview, isNoChange } from '@/common/packs/pack-preview';
import { type Outcome, previewFindings } from '@/common/packs/preview-findings';
import { type AddFile, DeletedRulesNotice } from './deleted-rules-notice';

const BOX = 'flex flex-col gap-2 rounded-md border border-line p-3';
const NAMES_MAX = 8;

interface PreviewResultProps {
  readonly preview: FleetPreview;
  readonly onAdd?: AddFile | undefined;
}

/** What a draft does to each definition, with the nodes grouped by result. */
export function PreviewResult({ preview, onAdd }: PreviewResultProps): ReactElement {
  const { answers, silent, faults, warnings, deletedRules = [] } = preview;
  const unchanged = answers.flatMap((one) => (isNoChange(one.preview) ? one.nodes : []));
  return (
    <ul aria-label="Change preview" className="flex w-full flex-col gap-3 [overflow-wrap:anywhere]">
      {faults.map((fault) => (
        <li key={fault} className="text-critical">
          Cannot be deployed: {fault}
        </li>
      ))}
      {warnings.length > 0 && (
        <li>
          <WarningList warnings={warnings} />
        </li>
      )}
      {deletedRules.map((deleted) => (
        <li key={deleted.path} className={BOX}>
          <DeletedRulesNotice {...deleted} onAdd={onAdd} />
        </li>
      ))}
      {previewFindings(preview).map(({ subject, outcomes }) => (
        <li key={subject} className={BOX}>
          <p className="font-medium">{subject}</p>
          {outcomes.map((outcome) => (
            <OutcomeRow key={JSON.stringify(outcome)} {...outcome} />
          ))}
        </li>
      ))}
      {unchanged.length > 0 && (
        <li className={BOX}>
          <p>No status changes, based on the data collected so far.</p>
          <NodeNames names={unchanged.map(({ name }) => name)} />
        </li>
      )}
      {[...grouped(silent, ({ reason }) => reason)].map(([reason, nodes]) => (
        <li key={reason} className={BOX}>
          <p>Preview unavailable. {reason}</p>
          <NodeNames names={nodes.map(({ name }) => name)} />
        </li>
      ))}
      {answers.length + silent.length === 0 && <li>No nodes in this scope.</li>}
    </ul>
  );
}

function OutcomeRow(outcome: Outcome & { readonly nodes: readonly string[] }): ReactElement {
  const { tone, summary, detail, changes, nodes, allowCommand } = outcome;
  return (
    <div className="flex items-start gap-2">
      <StatusIcon kind={tone} className="mt-0.5" />
      <div className="flex min-w-0 flex-1 flex-col gap-1">
        <p>
          <span className="font-medium">{summary}</span>
          {detail !== '' && <span className="text-ink-2">: {detail}</span>}
        </p>
        <NodeNames names={nodes} />
        {changes.map((change) => (
          <Change key={change.text} {...change} />
        ))}
        {allowCommand !== undefined && (
          <>
            <p className="text-warning">To allow this change, run on each of these hosts:</p>
            <CodeLine wrapped text={allowCommand} copyLabel="Copy the allow command" />
          </>
        )}
      </div>
    </div>
  );
}

function Change({ text, diff, rendered, refusal }: Outcome['changes'][number]): ReactElement {
  return (
    <div className="flex flex-col gap-1 text-ink-2">
      <p>
        {text}
        {refusal !== '' && ` (not applied: ${refusal})`}
      </p>
      {rendered === undefined ? (
        diff !== '' && <Text text={diff} />
      ) : (
        <>
          <Text text={rendered} />
          <Disclosure summary="Difference from the present file">
            <Text text={diff} />
          </Disclosure>
        </>
      )}
    </div>
  );
}

function Text({ text }: { readonly text: string }): ReactElement {
  return (
    <pre
      // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it
      tabIndex={0}
      className="max-h-60 overflow-auto rounded-md border border-line bg-canvas p-2 text-small whitespace-pre-wrap text-ink"
    >
      {text}
    </pre>
  );
}

function NodeNames({ names }: { readonly names: readonly string[] }): ReactElement {
  const count = formatPlural(names.length, 'node');
  if (names.length <= NAMES_MAX)
    return (
      <p className="text-ink-2">
        {count}: {names.join(', ')}
      </p>
    );
  return (
    <Disclosure summary={count} className="text-ink-2">
      {names.join(', ')}
    </Disclosure>
  );
}
