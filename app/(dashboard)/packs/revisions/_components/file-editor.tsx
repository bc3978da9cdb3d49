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
  /** Whose collectors are offered, and where expressions are tried, until another one is chosen. */
  readonly node: NodeRow | undefined;
}

interface FileEditorProps {
  readonly label: string;
  /** Where the file lies: `linux/checks/memory.yaml`. */
  readonly path: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** All that would be pushed with it. */
  readonly draft: PackDraft;
  /** Something of it is changed. */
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

/** What the expressions of a file that is being written come to on a node now, part by part. */
function ExplainFile({ draft, path, node, onNode }: ExplainFileProps) {
  const { packs } = useTRPC();
  const asking = useMutation(packs.explain.mutationOptions());
  const wanted = { ...draft, path, nodeId: node.id };
  // An answer is about what was asked, and not about what was typed since.
  const isOld = JSON.stringify(asking.variables) !== JSON.stringify(wanted);
  return (
    <section aria-label="Test on node" className="flex flex-col gap-3">
      <div className="flex flex-wrap items-end gap-2">
        <NodePicker node={node} onPick={onNode} />
        <Button busy={asking.isPending} onClick={() => asking.mutate(wanted)}>
          Evaluate
        </Button>
      </div>
      <FormError>{isOld ? undefined : asking.error?.message}</FormError>
      {asking.data !== undefined && !isOld && <ExplainedParts parts={asking.data} />}
    </section>
  );
}
