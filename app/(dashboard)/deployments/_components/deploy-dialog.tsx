'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, type ReactElement, useState } from 'react';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { GLOBAL_SCOPE, type PackEditDraft } from '@/common/packs/pack-revision';
import type { PackSecret } from '@/common/packs/parameters/pack-secret';
import { differenceOf, FileDifference } from './file-difference';
import { PushPreview } from './push-preview';
import { useLockoutConfirmation } from './use-lockout-confirmation';
import { DEFAULT_WAVES, rolloutOf, WavesField } from './waves-field';

interface DeployFormProps {
  readonly draft: PackEditDraft;
  readonly firstReason: string;
  /** Stored when the draft is deployed. */
  readonly secrets?: PackSecret[] | undefined;
  /** An approval or a freeze applies. */
  readonly needsRollout?: boolean;
  readonly onClose: () => void;
}

interface DeployDialogProps extends Omit<DeployFormProps, 'draft'> {
  readonly title: string;
  /** Undefined while it is computed, and after an error. */
  readonly draft: PackEditDraft | undefined;
  readonly error: string | undefined;
}

/** Reviews, previews and deploys changes that the server has computed. */
export function DeployDialog({ title, draft, error, ...form }: DeployDialogProps): ReactElement {
  return (
    <Dialog title={title} onClose={form.onClose} className="sm:max-w-3xl">
      {draft === undefined ? (
        <p role="status" className={error === undefined ? 'p-4 text-ink-2' : 'p-4 text-critical'}>
          {error ?? 'Preparing changes…'}
        </p>
      ) : (
        <DeployForm draft={draft} {...form} />
      )}
    </Dialog>
  );
}

function DeployForm({ draft, firstReason, secrets = [], needsRollout, onClose }: DeployFormProps) {
  const { packs } = useTRPC();
  const { scope, base, before, notes, follows, modifiesHosts } = draft;
  const [reason, setReason] = useState(firstReason);
  const [waves, setWaves] = useState(
    (modifiesHosts && DEFAULT_WAVES) || (needsRollout ? 'all' : ''),
  );
  const saving = useMutation(packs.push.mutationOptions({ onSuccess: onClose }));
  const changes = draft.changes.map(({ path, text }) => ({ path, text }));
  const { refuseSshLockout, field } = useLockoutConfirmation(saving, changes);
  const isReady = changes.length > 0 && reason.trim() !== '';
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
      onCancel={onClose}
    >
      {waves.trim() !== '' && <RolloutNotice scope={scope} subject="A change in waves" />}
      {changes.length === 0 && <p>No changes.</p>}
      {notes.map((note) => (
        <p key={note} className="text-ink-2 [overflow-wrap:anywhere]">
          {note}
        </p>
      ))}
      {changes.map(({ path, text }) => (
        <FileDifference key={path} file={differenceOf(path, before[path] || null, text)} />
      ))}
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
        hint="Required. Shown in the history."
        onChange={({ target }) => setReason(target.value)}
      />
      <WavesField waves={waves} onChange={setWaves} />
      <PushPreview draft={{ scope, base, changes }} disabled={changes.length === 0} />
      {field}
    </DialogForm>
  );
}
