import type { ReactElement } from 'react';
import { Button } from '@/app/_components/ui/button';
import { CopyButton } from '@/app/_components/ui/copy-button';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { StatusIcon } from '@/app/_components/ui/status';
import { type DeletedRules, leftoverLine } from '@/common/packs/deleted-rules';

export type AddFile = (file: { readonly path: string; readonly text: string }) => void;

interface DeletedRulesNoticeProps extends DeletedRules {
  /** Absent if the draft cannot be extended here. */
  readonly onAdd?: AddFile | undefined;
}

/** What stays on the hosts after a deletion, and the rule that removes it. */
export function DeletedRulesNotice(props: DeletedRulesNoticeProps): ReactElement {
  const { path, leftovers, removal, onAdd } = props;
  return (
    <>
      <p className="flex items-start gap-2 font-medium">
        <StatusIcon kind="warning" className="mt-0.5" />
        Stays on the hosts where {path} was applied
      </p>
      <ul className="list-disc pl-10 text-ink-2">
        {leftovers.map((leftover) => (
          <li key={leftover.text}>{leftoverLine(leftover)}</li>
        ))}
      </ul>
      {removal !== undefined && (
        <div className="flex flex-col items-start gap-2 pl-6">
          <Disclosure summary={`Removal rule: ${removal.path}`} className="w-full">
            <div className="flex items-start gap-2 rounded-md border border-line bg-canvas p-2">
              <pre className="min-w-0 flex-1 text-small whitespace-pre-wrap">{removal.text}</pre>
              <CopyButton text={removal.text} label="Copy the removal rule" />
            </div>
          </Disclosure>
          {onAdd && <Button onClick={() => onAdd(removal)}>Add the removal rule</Button>}
        </div>
      )}
    </>
  );
}
