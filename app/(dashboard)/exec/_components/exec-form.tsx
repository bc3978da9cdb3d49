'use client';
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type FormEvent, useState } from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckField } from '@/app/_components/ui/check-field';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { FormError } from '@/app/_components/ui/form-error';
import { OutputText } from '@/app/_components/ui/output-text';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import { commandText, commandWords, EXEC_LIMITS, type ExecTarget } from '@/common/fleet/exec';
import type { ExecStart } from '@/common/fleet/exec-view';
import { RefusalNotice } from './refusal-notice';

interface Draft extends Omit<ExecStart, 'nodeIds'> {
  readonly targets: readonly ExecTarget[];
}

export function ExecForm() {
  const trpc = useTRPC();
  const router = useRouter();
  const queries = useQueryClient();
  const [groups, setGroups] = useState('');
  const [stopOnFailure, setStopOnFailure] = useState(true);
  const [draft, setDraft] = useState<Draft>();
  const preview = useQuery(
    trpc.exec.targets.queryOptions({ groups }, { enabled: groups !== '', retry: false }),
  );
  const targets = preview.data ?? [];
  const start = useMutation(
    trpc.exec.start.mutationOptions({
      onSuccess({ id }) {
        setDraft(undefined);
        void queries.invalidateQueries(trpc.exec.list.queryFilter());
        router.push(`/exec?run=${id}`, { scroll: false });
      },
    }),
  );

  function review(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    start.reset();
    setDraft({
      words: commandWords(String(form.get('command'))),
      batchSize: Number(form.get('batch')),
      timeoutMs: Number(form.get('timeout')) * 1_000,
      stopOnFailure,
      targets,
    });
  }

  function confirm({ targets: reviewed, ...options }: Draft) {
    start.mutate({ ...options, nodeIds: reviewed.map(({ id }) => id) });
  }

  return (
    <Card title="New run">
      <div className="mb-4 flex flex-col gap-1.5">
        <span className="font-medium">Target groups</span>
        <GroupSetField
          label="Target groups"
          placeholder="web & !canary, node::db-1, or *"
          showsCount={false}
          value={groups}
          onChange={setGroups}
        />
        {preview.isSuccess && (
          <p role="status" className="text-small text-ink-2">
            {targets.length === 0
              ? 'No active node matches.'
              : `Matches ${formatPlural(targets.length, 'node')}: ${namesOf(targets)}`}
          </p>
        )}
        <FormError>{preview.error?.message}</FormError>
      </div>
      <form onSubmit={review} className="flex flex-col gap-4">
        <TextField
          label="Command"
          name="command"
          required
          autoComplete="off"
          spellCheck={false}
          placeholder="systemctl restart nginx"
        />
        <div className="grid gap-4 sm:grid-cols-2">
          <TextField
            label="Nodes per batch"
            name="batch"
            type="number"
            required
            min={1}
            max={EXEC_LIMITS.targets}
            defaultValue={1}
          />
          <TextField
            label="Timeout per node, in seconds"
            name="timeout"
            type="number"
            required
            min={1}
            max={EXEC_LIMITS.timeoutMs / 1_000}
            defaultValue={60}
          />
        </div>
        <CheckField
          label="Skip later batches after a failure"
          checked={stopOnFailure}
          onChange={setStopOnFailure}
        />
        <Button
          type="submit"
          variant="primary"
          className="self-start"
          disabled={targets.length === 0}
        >
          Review
        </Button>
      </form>
      {draft && (
        <ConfirmDialog
          title="Run this command?"
          does={`Run on ${formatPlural(draft.targets.length, 'node')}`}
          busy={start.isPending}
          error={start.error?.message}
          onConfirm={() => confirm(draft)}
          onClose={() => setDraft(undefined)}
        >
          <OutputText text={commandText(draft.words)} />
          <p>{namesOf(draft.targets)}</p>
          <RefusalNotice
            groups={groups}
            words={draft.words}
            total={draft.targets.length}
            stopOnFailure={stopOnFailure}
          />
        </ConfirmDialog>
      )}
    </Card>
  );
}

function namesOf(targets: readonly ExecTarget[]): string {
  const names = targets.slice(0, 50).map(({ name }) => name);
  const rest = targets.length - names.length;
  return `${names.join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
}
