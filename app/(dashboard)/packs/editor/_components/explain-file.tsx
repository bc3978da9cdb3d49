'use client';
import { useMutation } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { ExplainedParts } from '@/app/_components/explain/explained-parts';
import { NodePicker } from '@/app/_components/node-picker';
import { Button } from '@/app/_components/ui/button';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { FormError } from '@/app/_components/ui/form-error';
import { useTRPC } from '@/app/_lib/trpc';
import type { NodeRow } from '@/common/fleet/node';
import { roleOf } from '@/common/packs/pack-file-role';
import type { PackDraft, PackFileText } from '@/common/packs/pack-revision';

interface ExplainFileProps {
  readonly draft: PackDraft;
  readonly file: PackFileText;
  readonly node: NodeRow;
  readonly onNode: (node: NodeRow) => void;
}

/** Evaluates and explains a definition's expressions on a node. */
export function ExplainFile({ draft, file, node, onNode }: ExplainFileProps): ReactElement | null {
  const { packs } = useTRPC();
  const asking = useMutation(packs.explain.mutationOptions());
  const { path } = file;
  if (roleOf(path.slice(path.indexOf('/') + 1)).is !== 'definition') return null;
  const changes = [...draft.changes.filter((change) => change.path !== path), file];
  const wanted = { ...draft, changes, path, nodeId: node.id };
  // The result is outdated if the input changed after the request.
  const isOld = JSON.stringify(asking.variables) !== JSON.stringify(wanted);
  return (
    <Disclosure summary="Test on a node">
      <section aria-label="Test on node" className="flex flex-col gap-3 pt-1">
        <div className="flex flex-wrap items-end gap-2">
          <NodePicker agentsOnly node={node} onPick={onNode} />
          <Button busy={asking.isPending} onClick={() => asking.mutate(wanted)}>
            Evaluate
          </Button>
        </div>
        <FormError>{isOld ? undefined : asking.error?.message}</FormError>
        {asking.data !== undefined && !isOld && <ExplainedParts parts={asking.data} />}
      </section>
    </Disclosure>
  );
}
