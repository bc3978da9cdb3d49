'use client';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { ExplainedParts } from '@/app/_components/explain/explained-parts';
import { FileTextField } from '@/app/_components/expression/file-text-field';
import { NodePicker } from '@/app/_components/node-picker';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { useTRPC } from '@/app/_lib/trpc';
import type { FunctionDoc } from '@/common/expression/function-table';
import type { NodeRow } from '@/common/fleet/node';
import type { PackDraft } from '@/common/packs/pack-revision';
import { DraftErrors } from './draft-errors';

/** Names for completion. */
export interface KnownNames {
  readonly functions: readonly FunctionDoc[];
  /** Default node for collector completion and expression evaluation. */
  readonly node: NodeRow | undefined;
}

interface FileEditorProps {
  readonly label: string;
  /** File path, such as `linux/checks/memory.yaml`. */
  readonly path: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** The full draft to be pushed. */
  readonly draft: PackDraft;
  /** Whether the draft has changes. */
  readonly isDrafted: boolean;
  readonly isRemoved?: boolean;
  readonly known: KnownNames;
}

/** A pack file editor with completion, validation and a test on a node. */
export function FileEditor(props: FileEditorProps) {
  const { draft, isDrafted, isRemoved = false, known, ...text } = props;
  const [node, setNode] = useState(known.node);
  return (
    <>
      <FileTextField {...text} disabled={isRemoved} functions={known.functions} nodeId={node?.id} />
      {isDrafted && <DraftErrors draft={draft} />}
      {!isRemoved && node !== undefined && /\.ya?ml$/.test(text.path) && (
        <ExplainFile draft={draft} path={text.path} node={node} onNode={setNode} />
      )}
    </>
  );
}

interface ExplainFileProps {
  readonly draft: PackDraft;
  readonly path: string;
  readonly node: NodeRow;
  readonly onNode: (node: NodeRow) => void;
}

/** Evaluates and explains a draft file's expressions on a node. */
function ExplainFile({ draft, path, node, onNode }: ExplainFileProps) {
  const { packs } = useTRPC();
  const asking = useMutation(packs.explain.mutationOptions());
  const wanted = { ...draft, path, nodeId: node.id };
  // The result is outdated if the input changed after the request.
  const isOld = JSON.stringify(asking.variables) !== JSON.stringify(wanted);
  return (
    <section aria-label="Test on node" className="flex flex-col gap-3">
      <div className="flex flex-wrap items-end gap-2">
        <NodePicker agentsOnly node={node} onPick={onNode} />
        <Button busy={asking.isPending} onClick={() => asking.mutate(wanted)}>
          Evaluate
        </Button>
      </div>
      <FormError>{isOld ? undefined : asking.error?.message}</FormError>
      {asking.data !== undefined && !isOld && <ExplainedParts parts={asking.data} />}
    </section>
  );
}
