'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { modifiesHosts } from '@/common/packs/change-kind';
import type { PackFileText } from '@/common/packs/pack-revision';
import { FileEditor, type KnownNames } from './file-editor';
import { PushPreview } from './push-preview';
import { DEFAULT_WAVES, rolloutOf, WavesField } from './waves-field';

interface FileDialogProps {
  readonly scope: string;
  /** The file's base revision. */
  readonly base: number;
  /** Undefined for a new file. */
  readonly file: PackFileText | undefined;
  readonly known: KnownNames;
  readonly onClose: () => void;
}

/** Edits and deploys one file. */
export function FileDialog({ scope, base, file, known, onClose }: FileDialogProps) {
  const { packs } = useTRPC();
  const [path, setPath] = useState(file?.path ?? '');
  const [text, setText] = useState(file?.text ?? '');
  const [reason, setReason] = useState('');
  const [isRemoved, setIsRemoved] = useState(false);
  const [typedWaves, setWaves] = useState<string>();
  const waves = typedWaves ?? (modifiesHosts(path.trim()) ? DEFAULT_WAVES : '');
  const saving = useMutation(packs.push.mutationOptions({ onSuccess: onClose }));
  const changes = [{ path: path.trim(), text: isRemoved ? null : text }];
  const push = { scope, base, reason: reason.trim(), changes, rollout: rolloutOf(waves) };
  const isDrafted = path.trim() !== '' && (isRemoved || text !== file?.text);
  const isReady = isDrafted && reason.trim() !== '';

  function submit(event: FormEvent) {
    event.preventDefault();
    if (isReady) saving.mutate(push);
  }

  return (
    <Dialog title={file?.path ?? 'New file'} onClose={onClose} className="sm:max-w-3xl">
      <DialogForm
        onSubmit={submit}
        noValidate
        does="Deploy"
        saving={saving}
        disabled={!isReady}
        onCancel={onClose}
      >
        {file === undefined && (
          <TextField
            label="File"
            name="path"
            autoComplete="off"
            spellCheck={false}
            value={path}
            hint="Pack name followed by the path, for example linux/checks/memory.yaml."
            onChange={({ target }) => setPath(target.value)}
          />
        )}
        <FileEditor
          label="Content"
          path={path.trim()}
          value={text}
          onChange={setText}
          draft={{ scope, base, changes }}
          isDrafted={isDrafted}
          isRemoved={isRemoved}
          known={known}
        />
        {file !== undefined && (
          <CheckField label="Delete this file" checked={isRemoved} onChange={setIsRemoved} />
        )}
        <TextField
          label="Reason"
          name="reason"
          autoComplete="off"
          maxLength={500}
          value={reason}
          hint="Shown in the revision history."
          onChange={({ target }) => setReason(target.value)}
        />
        <WavesField waves={waves} onChange={setWaves} />
        <PushPreview draft={{ scope, base, changes }} disabled={!isDrafted} />
        <CopyAs path="packs.push" input={isReady ? push : undefined} />
      </DialogForm>
    </Dialog>
  );
}
