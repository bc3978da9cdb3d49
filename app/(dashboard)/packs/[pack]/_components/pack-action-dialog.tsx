'use client';
import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useEffect } from 'react';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { DeployDialog } from '@/app/(dashboard)/deployments/_components/deploy-dialog';
import type { PackEditDraft } from '@/common/packs/pack-revision';
import { editorPath } from '../../_components/editor-path';
import type { RequestedEdit } from './pack-levels';

interface PackActionDialogProps {
  readonly wanted: RequestedEdit;
  readonly onClose: () => void;
}

const TITLES: Readonly<Record<RequestedEdit['edit']['does'], string>> = {
  overload: 'Override a file',
  copy: 'Copy to a new pack',
  promote: 'Promote to all nodes',
  delete: 'Remove override',
  set: 'Parameters',
  update: 'Update from built-in pack',
};

/** Deploys an action on a whole pack. Merge conflicts are resolved in the editor. */
export function PackActionDialog({ wanted, onClose }: PackActionDialogProps): ReactElement {
  const { scope, edit, secrets } = wanted;
  const { mutate, data, error } = useMutation(useTRPC().packs.edit.mutationOptions());
  // Runs once: what is reviewed is deployed, and a newer revision is a conflict.
  useEffect(() => mutate({ scope, edit }), [mutate, scope, edit]);
  const title = `${wanted.title ?? TITLES[edit.does]}: ${edit.pack}`;
  if (data?.conflicts.length)
    return <ConflictDialog title={title} draft={data} onClose={onClose} />;
  return (
    <DeployDialog
      {...{ title, secrets, onClose }}
      draft={data}
      error={error?.message}
      firstReason={edit.does === 'set' ? `Set parameters of ${edit.pack}` : ''}
    />
  );
}

interface ConflictDialogProps {
  readonly title: string;
  readonly draft: PackEditDraft;
  readonly onClose: () => void;
}

function ConflictDialog({ title, draft, onClose }: ConflictDialogProps): ReactElement {
  const { scope, changes, before, follows, conflicts } = draft;
  const { packs } = useTRPCClient();
  const router = useRouter();
  const { mutate, isPending, error } = useMutation({
    async mutationFn(): Promise<void> {
      const saved = await packs.draft.query({ scope });
      const edited = saved.files.find((file) => changes.some(({ path }) => path === file.path));
      if (edited)
        throw new Error(`Your draft already changes ${edited.path}. Deploy or discard it first.`);
      const added = changes.map(({ path, text }) => {
        return { path, text, before: before[path] || null, isUpdate: follows.includes(path) };
      });
      const { version } = await packs.saveDraft.mutate({
        ...saved,
        files: [...saved.files, ...added],
      });
      if (version === null) throw new Error('Your draft was just saved in another tab. Try again.');
      router.push(editorPath(scope, { file: conflicts[0] ?? '' }));
    },
  });
  return (
    <ConfirmDialog
      title={title}
      does="Resolve in the editor"
      harmless
      busy={isPending}
      error={error?.message}
      onConfirm={() => mutate()}
      onClose={onClose}
    >
      <p>
        Both versions changed the same lines of {conflicts.join(', ')}. The merged files are added
        to your draft.
      </p>
    </ConfirmDialog>
  );
}
