'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useEffect, useState } from 'react';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import {
  differenceOf,
  FileDifference,
} from '@/app/(dashboard)/deployments/_components/file-difference';
import { PushPreview } from '@/app/(dashboard)/deployments/_components/push-preview';
import { useLockoutConfirmation } from '@/app/(dashboard)/deployments/_components/use-lockout-confirmation';
import {
  DEFAULT_WAVES,
  rolloutOf,
  WavesField,
} from '@/app/(dashboard)/deployments/_components/waves-field';
import { conflictLine } from '@/common/packs/edits/merge-texts';
import { GLOBAL_SCOPE, type PackEditDraft } from '@/common/packs/pack-revision';
import { FileText } from '../../editor/_components/file-text';
import type { RequestedEdit } from './pack-levels';

interface EditDialogProps {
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

/** Reviews the resulting files and deploys them. */
export function EditDialog({ wanted, onClose }: EditDialogProps) {
  const { packs } = useTRPC();
  const { scope, edit } = wanted;
  const { mutate, data, error } = useMutation(packs.edit.mutationOptions());
  // Runs once: edits continue from this draft, and a newer revision is a conflict.
  useEffect(() => mutate({ scope, edit }), [mutate, scope, edit]);
  return (
    <Dialog
      title={`${wanted.title ?? TITLES[edit.does]}: ${edit.pack}`}
      onClose={onClose}
      className="sm:max-w-3xl"
    >
      {data === undefined ? (
        <p className={error === null ? 'p-4 text-ink-2' : 'p-4 text-critical'}>
          {error?.message ?? 'Preparing changes…'}
        </p>
      ) : (
        <DraftForm draft={data} wanted={wanted} onClose={onClose} />
      )}
    </Dialog>
  );
}

interface DraftFormProps extends Pick<EditDialogProps, 'wanted' | 'onClose'> {
  readonly draft: PackEditDraft;
}

function DraftForm({ draft, wanted: { edit, secrets = [] }, onClose }: DraftFormProps) {
  const { packs } = useTRPC();
  const { scope, base, before, conflicts, notes, follows } = draft;
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>({});
  const [reason, setReason] = useState(edit.does === 'set' ? `Set parameters of ${edit.pack}` : '');
  const [waves, setWaves] = useState(draft.modifiesHosts ? DEFAULT_WAVES : '');
  const saving = useMutation(packs.push.mutationOptions({ onSuccess: onClose }));
  const changes = draft.changes.map(({ path, text }) => ({
    path,
    text: text === null ? null : (texts[path] ?? text),
  }));
  const { refuseSshLockout, field } = useLockoutConfirmation(saving, changes);
  const isOpen = changes.some(({ text }) => conflictLine(text ?? '') > 0);
  const isReady = changes.length > 0 && !isOpen && reason.trim() !== '';
  const isStaged = scope === GLOBAL_SCOPE && rolloutOf(waves) !== undefined;

  function submit(event: FormEvent) {
    event.preventDefault();
    const push = { scope, base, changes, follows: [...follows], reason: reason.trim() };
    const values = isStaged ? { stagedSecrets: secrets } : { secrets };
    if (isReady) saving.mutate({ ...push, ...values, rollout: rolloutOf(waves), refuseSshLockout });
  }

  return (
    <DialogForm
      onSubmit={submit}
      noValidate
      does="Deploy"
      saving={saving}
      disabled={!isReady}
      note={isOpen ? 'Resolve the merge conflicts between <<<<<<< and >>>>>>>.' : undefined}
      onCancel={onClose}
    >
      {waves.trim() !== '' && <RolloutNotice scope={scope} subject="A change in waves" />}
      {changes.length === 0 && <p>No changes.</p>}
      {notes.map((note) => (
        <p key={note} className="text-ink-2 [overflow-wrap:anywhere]">
          {note}
        </p>
      ))}
      {changes.map(({ path, text }) =>
        conflicts.includes(path) ? (
          <section key={path}>
            <h3 className="pb-1 font-medium [overflow-wrap:anywhere]">{path}</h3>
            <FileText
              label={path}
              path={path}
              value={text ?? ''}
              onChange={(written) => setTexts({ ...texts, [path]: written })}
              className="h-80 rounded-md border border-line-strong"
            />
          </section>
        ) : (
          <FileDifference key={path} file={differenceOf(path, before[path] || null, text)} />
        ),
      )}
      {secrets.map(({ name }) => (
        <p key={name}>
          The secret <code className="font-mono">{name}</code> is encrypted and stored separately.{' '}
          {isStaged ? 'Each node receives it in its wave.' : 'It applies at once.'}
        </p>
      ))}
      <TextField
        label="Reason"
        name="reason"
        autoComplete="off"
        maxLength={500}
        value={reason}
        hint="Required. Shown in the revision history."
        onChange={({ target }) => setReason(target.value)}
      />
      <WavesField waves={waves} onChange={setWaves} />
      <PushPreview draft={{ scope, base, changes }} disabled={changes.length === 0 || isOpen} />
      {field}
    </DialogForm>
  );
}
