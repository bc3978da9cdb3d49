'use client';
import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type FormEvent, type ReactElement, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { FormError } from '@/app/_components/ui/form-error';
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
import { formatPlural } from '@/common/base/format';
import { modifiesHosts } from '@/common/packs/change-kind';
import { conflictLine } from '@/common/packs/edits/merge-texts';
import type { PackFileChange } from '@/common/packs/pack-revision';
import { isConflict, withChange } from './draft-files';
import type { Workspace } from './use-workspace';

interface DeployCardProps {
  readonly workspace: Workspace;
  /** Validation has found errors. */
  readonly isRefused: boolean;
  readonly onOpen: (path: string) => void;
}

/** Reviews, previews and deploys the draft. */
export function DeployCard({ workspace, isRefused, onOpen }: DeployCardProps): ReactElement | null {
  const { deployed, pending, draft, change } = workspace;
  const { packs } = useTRPC();
  const router = useRouter();
  const [reason, setReason] = useState('');
  const [isTried, setTried] = useState(false);
  const [typedWaves, setWaves] = useState<string>();
  const saving = useMutation(
    packs.push.mutationOptions({
      onSuccess(_, { changes }) {
        // What was typed during the request stays in the draft, based on the deployed text.
        change((files) =>
          files.flatMap((file) => {
            const sent = changes.find(({ path }) => path === file.path);
            if (sent === undefined) return file;
            return sent.text === file.text ? [] : { ...file, before: sent.text };
          }),
        );
        router.push(`/deployments?${new URLSearchParams({ scope: draft.scope })}`);
      },
    }),
  );
  const { refuseSshLockout, field } = useLockoutConfirmation(saving, draft.changes);
  if (pending.length === 0) return null;
  const conflicts = pending.filter(
    (file) => isConflict(file, deployed) || conflictLine(file.text ?? '') > 0,
  );
  const waves =
    typedWaves ?? (pending.some(({ path }) => modifiesHosts(path)) ? DEFAULT_WAVES : '');
  const follows = pending.flatMap(({ path, isUpdate }) => (isUpdate ? path : []));
  const push = { ...draft, follows, reason: reason.trim(), rollout: rolloutOf(waves) };
  const isBlocked = conflicts.length > 0 || isRefused;

  function add(file: PackFileChange): void {
    change((files) => withChange(files, file, deployed));
    onOpen(file.path);
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    setTried(true);
    if (!isBlocked && push.reason !== '') saving.mutate({ ...push, refuseSshLockout });
  }

  return (
    <Card title="Deploy" note={`${formatPlural(pending.length, 'file')} as one revision`}>
      <form onSubmit={submit} noValidate className="flex flex-col gap-4">
        <Changes workspace={workspace} />
        <PushPreview draft={draft} disabled={isBlocked} onAdd={add} />
        <div className="grid items-start gap-4 sm:grid-cols-2">
          <TextField
            label="Reason"
            name="reason"
            autoComplete="off"
            maxLength={500}
            value={reason}
            hint="Required. Shown in the history."
            error={isTried && push.reason === '' ? 'Enter a reason for the history.' : undefined}
            onChange={({ target }) => setReason(target.value)}
          />
          <WavesField waves={waves} onChange={setWaves} />
        </div>
        <FormError>{saving.error?.message}</FormError>
        {field}
        <div className="flex flex-wrap items-center gap-3">
          <Button type="submit" variant="primary" busy={saving.isPending} disabled={isBlocked}>
            Deploy
          </Button>
          {conflicts.map(({ path }) => (
            <button
              key={path}
              type="button"
              className="text-left text-warning underline [overflow-wrap:anywhere]"
              onClick={() => onOpen(path)}
            >
              Resolve the conflict in {path}
            </button>
          ))}
          {isRefused && <span className="text-ink-2">Fix the errors first.</span>}
        </div>
        <CopyAs path="packs.push" input={push.reason === '' ? undefined : push} />
      </form>
    </Card>
  );
}

/** Diffs are computed only while they are shown, since they would slow down typing. */
function Changes({
  workspace: { pending, deployed },
}: Pick<DeployCardProps, 'workspace'>): ReactElement {
  const [isOpen, setOpen] = useState(false);
  return (
    <Disclosure summary="Show the changed lines" onToggle={() => setOpen(!isOpen)}>
      <div className="flex flex-col gap-3 pt-1">
        {isOpen &&
          pending.map(({ path, text }) => (
            <FileDifference
              key={path}
              file={differenceOf(path, deployed.get(path) ?? null, text)}
            />
          ))}
      </div>
    </Disclosure>
  );
}
