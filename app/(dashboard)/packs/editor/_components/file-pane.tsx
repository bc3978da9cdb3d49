'use client';
import { type ReactElement, type ReactNode, useMemo, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { EmptyState } from '@/app/_components/ui/empty-state';
import type { FunctionDoc } from '@/common/expression/function-table';
import type { NodeRow } from '@/common/fleet/node';
import { packFilePath } from '@/common/packs/pack-revision';
import { ConflictNotice } from './conflict-notice';
import { withChange, without } from './draft-files';
import type { DraftProblem } from './draft-problems';
import { ExplainFile } from './explain-file';
import { FileText } from './file-text';
import { packOf, useInherited } from './use-inherited';
import type { Workspace } from './use-workspace';

interface FilePaneProps {
  readonly path: string;
  readonly workspace: Workspace;
  readonly problems: readonly DraftProblem[];
  readonly reveal: { readonly line: number } | undefined;
  readonly functions: readonly FunctionDoc[];
  readonly node: NodeRow | undefined;
  readonly onNode: (node: NodeRow) => void;
  /** Shown below the text. */
  readonly children: ReactNode;
}

/** One file: the draft's text, else the deployed one, else the inherited one. */
export function FilePane(props: FilePaneProps): ReactElement {
  const { path, workspace, problems, node } = props;
  const { deployed, pending, draft, change } = workspace;
  const lower = useInherited(draft.scope, packOf(path));
  const inherited = lower.data?.find((file) => file.path === path)?.text;
  const drafted = pending.find((file) => file.path === path);
  const text = drafted === undefined ? (deployed.get(path) ?? inherited) : drafted.text;
  const own = useMemo(() => problems.filter((one) => one.path === path), [problems, path]);
  const isLoading = lower.data === undefined && packFilePath.safeParse(path).success;

  function write(written: string): void {
    // An override that changes nothing would only hide later updates of the inherited file.
    const isInherited = written === inherited && !deployed.has(path);
    change((files) => withChange(files, { path, text: isInherited ? null : written }, deployed));
  }

  return (
    <section aria-label="Open file" className="rounded-lg border border-line bg-surface">
      <FileHeader path={path} workspace={workspace} isInherited={inherited !== undefined} />
      {drafted !== undefined && <ConflictNotice file={drafted} workspace={workspace} />}
      {typeof text === 'string' ? (
        <FileText
          label="Content"
          path={path}
          value={text}
          onChange={write}
          problems={own}
          reveal={props.reveal}
          functions={props.functions}
          nodeId={node?.id}
          className="h-[max(16rem,52dvh)]"
        />
      ) : (
        <EmptyState title={absenceOf(text, isLoading)}>{lower.error?.message}</EmptyState>
      )}
      <div className="flex flex-col gap-2 border-t border-line px-4 py-3">
        {props.children}
        <p className="text-small text-ink-3 max-md:hidden">
          Ctrl+Space lists keys and values, and Tab accepts one. Point at a key for help. Escape,
          then Tab, leaves the editor.
        </p>
        {typeof text === 'string' && node !== undefined && (
          <ExplainFile draft={draft} file={{ path, text }} node={node} onNode={props.onNode} />
        )}
      </div>
    </section>
  );
}

function absenceOf(text: null | undefined, isLoading: boolean): string {
  if (text === null) return 'This file will be deleted when you deploy';
  return isLoading ? 'Loading…' : 'This file does not exist in this scope';
}

interface FileHeaderProps extends Pick<FilePaneProps, 'path' | 'workspace'> {
  readonly isInherited: boolean;
}

function FileHeader({ path, workspace, isInherited }: FileHeaderProps): ReactElement {
  const { deployed, pending, change } = workspace;
  const [isDiscarding, setDiscarding] = useState(false);
  const isDrafted = pending.some((file) => file.path === path);
  return (
    <header className="flex min-h-11 flex-wrap items-center gap-x-2 border-b border-line px-4 py-1.5">
      <h2 className="font-mono font-medium [overflow-wrap:anywhere]">{path}</h2>
      <span className="mr-auto text-small text-ink-3">
        {isInherited &&
          (isDrafted || deployed.has(path)
            ? 'overrides the inherited file'
            : 'inherited; editing it creates an override')}
      </span>
      {isDrafted && (
        <Button variant="quiet" onClick={() => setDiscarding(true)}>
          Discard changes
        </Button>
      )}
      {!isDrafted && deployed.has(path) && (
        <Button
          variant="quiet"
          onClick={() => change((files) => withChange(files, { path, text: null }, deployed))}
        >
          {isInherited ? 'Remove override' : 'Delete file'}
        </Button>
      )}
      {isDiscarding && (
        <ConfirmDialog
          title="Discard changes"
          does="Discard"
          busy={false}
          onClose={() => setDiscarding(false)}
          onConfirm={() => {
            change((files) => without(files, path));
            setDiscarding(false);
          }}
        >
          Your changes to {path} will be lost. Nothing that is deployed changes.
        </ConfirmDialog>
      )}
    </header>
  );
}
