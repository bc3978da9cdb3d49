'use client';
import { Plus } from 'lucide-react';
import { parseAsString, useQueryStates } from 'nuqs';
import { type ReactElement, useState } from 'react';
import { PermissionNotice } from '@/app/_components/missing-permission';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { PageHeader } from '@/app/_components/ui/page-header';
import type { FunctionDoc } from '@/common/expression/function-table';
import type { NodeRow } from '@/common/fleet/node';
import { definesRules } from '@/common/packs/change-kind';
import type { EditorDraft } from '@/common/packs/editor-draft';
import { ScopeChoice } from '../../_components/scope-choice';
import { DeployCard } from './deploy-card';
import { FilePane } from './file-pane';
import { FileTree } from './file-tree';
import { NewFile } from './new-file';
import { ProblemList } from './problem-list';
import { useValidation } from './use-validation';
import { type DeployedRevision, useWorkspace, type Workspace } from './use-workspace';

interface PackEditorProps {
  readonly scopes: readonly string[];
  readonly firstDraft: EditorDraft;
  readonly firstDeployed: DeployedRevision;
  /** The packs whose files the scope can override. */
  readonly inheritedPacks: readonly string[];
  readonly functions: readonly FunctionDoc[];
  /** Supplies paths for completion, and evaluates expressions. */
  readonly firstNode: NodeRow | undefined;
}

const editorParams = { file: parseAsString, new: parseAsString, pack: parseAsString };

/** Edits a scope's pack files, and deploys the changes as one revision. */
export function PackEditor(props: PackEditorProps): ReactElement {
  const { scopes, firstDraft, firstDeployed, inheritedPacks, functions } = props;
  const { scope } = firstDraft;
  const workspace = useWorkspace(firstDraft, firstDeployed);
  const validation = useValidation(workspace);
  const [params, setParams] = useQueryStates(editorParams, { history: 'push', scroll: false });
  const [reveal, setReveal] = useState<{ readonly line: number }>();
  const [node, setNode] = useState(props.firstNode);
  const path = params.new === null ? (params.file ?? firstDraft.files[0]?.path) : undefined;

  function open(file: string, line?: number): void {
    setReveal(line === undefined ? undefined : { line });
    void setParams({ file, new: null, pack: null });
  }

  const hasRules =
    ['rule', 'generator'].includes(params.new ?? '') ||
    [path ?? '', ...workspace.pending.map((file) => file.path)].some(definesRules);
  const problemList = <ProblemList validation={validation} onOpen={open} />;
  return (
    <>
      <PageHeader
        title="Pack editor"
        trail={[{ href: '/packs', label: 'Packs' }]}
        note={<span role="status">{draftStatus(workspace)}</span>}
        actions={
          <>
            {scopes.length > 1 && (
              <ScopeChoice scope={scope} scopes={scopes} page="/packs/editor" />
            )}
            <ButtonLink href={`/deployments?${new URLSearchParams({ scope })}`}>
              Deployments
            </ButtonLink>
            <Button icon={Plus} onClick={() => void setParams({ file: null, new: 'check' })}>
              New file
            </Button>
          </>
        }
      />
      <RolloutNotice
        scope={scope}
        subject="Rules, generators, detectors, services and the files of the rollout"
      />
      {hasRules && (
        <PermissionNotice grant="enforce" action="Previewing and deploying rules and generators" />
      )}
      {!workspace.isSaved && workspace.error !== '' && (
        <FormError>
          Your latest changes are not saved. Keep this page open; saving is retried. If you were
          signed out, sign in again in another tab. {workspace.error}
        </FormError>
      )}
      <div className="grid items-start gap-4 lg:grid-cols-[17rem_minmax(0,1fr)]">
        <FileTree
          workspace={workspace}
          inheritedPacks={inheritedPacks}
          problems={validation.problems}
          current={path}
          onOpen={open}
        />
        <div className="flex min-w-0 flex-col gap-4">
          {path === undefined ? (
            <NewFile
              workspace={workspace}
              kind={params.new}
              firstPack={params.pack}
              onKind={(kind) => void setParams({ new: kind }, { history: 'replace' })}
              onCreated={open}
            />
          ) : (
            <FilePane
              key={path}
              {...{ path, workspace, functions, node, reveal }}
              problems={validation.problems}
              onNode={setNode}
            >
              {problemList}
            </FilePane>
          )}
          <DeployCard workspace={workspace} isRefused={validation.isRefused} onOpen={open} />
        </div>
      </div>
    </>
  );
}

function draftStatus({ isSaved, pending }: Workspace): string {
  if (!isSaved) return 'Saving draft…';
  return pending.length === 0
    ? 'Changes are saved as your draft until you deploy them.'
    : 'Draft saved. It is not deployed yet.';
}
