'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type FormEvent, type ReactElement, useEffect, useRef, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { DialogFooter } from '@/app/_components/ui/dialog';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { FormError } from '@/app/_components/ui/form-error';
import { TextField } from '@/app/_components/ui/text-field';
import { useHasGrant } from '@/app/_lib/role';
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
import type { PackFileChange } from '@/common/packs/pack-revision';
import type { RuleDraft } from '@/common/packs/rule-form';

interface RuleReviewProps {
  readonly draft: RuleDraft;
  /** The suggested entry in the revision history. */
  readonly reason: string;
  readonly note?: string | undefined;
  readonly onDeployed: (draft: RuleDraft) => void;
}

/** What a drafted rule would do on each node, its YAML, and its deployment. */
export function RuleReview({ draft, note, onDeployed, ...first }: RuleReviewProps): ReactElement {
  const { scope, base, before } = draft;
  const [added, setAdded] = useState<readonly PackFileChange[]>([]);
  const changes = [...draft.changes, ...added];
  const { packs } = useTRPC();
  const queries = useQueryClient();
  const mayDeploy = useHasGrant('enforce');
  const [reason, setReason] = useState(first.reason.slice(0, 500));
  const [waves, setWaves] = useState(draft.needsRollout ? DEFAULT_WAVES : '');
  const saving = useMutation(
    packs.push.mutationOptions({
      onSuccess: async () => {
        void queries.invalidateQueries(packs.ruleModes.queryFilter());
        await queries.invalidateQueries(packs.ruleSource.queryFilter());
        onDeployed(draft);
      },
    }),
  );
  const { refuseSshLockout, field } = useLockoutConfirmation(saving, changes);
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => {
    form.current?.scrollIntoView({ block: 'nearest' });
  }, []);
  if (changes.length === 0) return <p>No changes.</p>;

  function addRemoval(file: PackFileChange): void {
    setAdded([...added, file]);
    setWaves(waves || DEFAULT_WAVES);
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    const follows = [...draft.follows];
    saving.mutate({
      scope,
      base,
      changes,
      follows,
      reason,
      rollout: rolloutOf(waves),
      refuseSshLockout,
    });
  }

  return (
    <form ref={form} noValidate onSubmit={submit} className="flex flex-col gap-5">
      {note && <p className="text-ink-2">{note}</p>}
      {mayDeploy && (
        <PushPreview
          draft={{ scope, base, changes }}
          disabled={false}
          isAutomatic
          onAdd={addRemoval}
        />
      )}
      <Disclosure summary="YAML">
        <div className="flex flex-col gap-3 pt-2">
          {changes.map(({ path, text }) => (
            <FileDifference key={path} file={differenceOf(path, before[path] || null, text)} />
          ))}
        </div>
      </Disclosure>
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
      <FormError>{saving.error?.message}</FormError>
      {field}
      <DialogFooter>
        {!mayDeploy && (
          <span className="text-small text-ink-3">This needs the “Enforce rules” permission.</span>
        )}
        <Button
          type="submit"
          variant="primary"
          busy={saving.isPending || saving.isSuccess}
          disabled={!mayDeploy}
        >
          Deploy
        </Button>
      </DialogFooter>
    </form>
  );
}
