'use client';
import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type FormEvent, type ReactElement, useState } from 'react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckField } from '@/app/_components/ui/check-field';
import { CodeLine } from '@/app/_components/ui/code-line';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { FormError } from '@/app/_components/ui/form-error';
import { TextField } from '@/app/_components/ui/text-field';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import { PushPreview } from '@/app/(dashboard)/deployments/_components/push-preview';
import { formatPlural } from '@/common/base/format';
import type {
  AccessRemoval,
  NamedNode,
  RemovalImpact,
} from '@/common/compliance/access/access-removal';
import type { RemovalDraft } from '@/server/packs/forms/host-access-service';
import type { RemovalOverrides } from '@/server/packs/forms/overridden-rules';
import { NameList } from '../../_components/name-list';
import { OverriddenRules } from '../../_components/overridden-rules';

interface RemovalReviewProps {
  readonly removal: AccessRemoval;
  readonly drafted: RemovalDraft;
  readonly reason: string;
  readonly onReason: (reason: string) => void;
  /** The impact may have changed since it was drafted. */
  readonly onRefused: () => void;
}

/** Shows the drafted rules and their impact, and deploys them. */
export function RemovalReview({
  removal,
  drafted,
  reason,
  onReason,
  onRefused,
}: RemovalReviewProps): ReactElement {
  const { draft, blockers, lockedOut } = drafted;
  const router = useRouter();
  const [acceptLockout, setAccepted] = useState<string[]>([]);
  const isAccepted = lockedOut.every(({ id }) => acceptLockout.includes(id));
  const saving = useMutation(
    useTRPC().hostAccess.remove.mutationOptions({
      onError: onRefused,
      onSuccess({ rules, pending }) {
        const query = new URLSearchParams(rules.map((id) => ['rules', id]));
        if (pending === '') router.push(`/compliance/access/status?${query}`);
      },
    }),
  );

  function submit(event: FormEvent): void {
    event.preventDefault();
    saving.mutate({ ...removal, reason, acceptLockout });
  }

  return (
    <Card title="Review">
      <form onSubmit={submit} className="flex flex-col gap-4">
        <Impact {...drafted} />
        <Overrides {...drafted} />
        {lockedOut.length > 0 && (
          <div role="alert" className="flex flex-col gap-2 rounded-md border border-critical p-3">
            <p className="font-medium text-critical">
              This may remove the last administrator of {formatPlural(lockedOut.length, 'node')}:{' '}
              <Names nodes={lockedOut} />
            </p>
            <p className="text-ink-2">
              No other account there is known to have both SSH access and full root rights; sudo
              that asks for a password does not count for an account without one. Give another
              account access first.
            </p>
            <CheckField
              label="I have another way into these nodes"
              checked={isAccepted}
              onChange={(isOn) => setAccepted(isOn ? lockedOut.map(({ id }) => id) : [])}
            />
          </div>
        )}
        <WarningList warnings={blockers} />
        {removal.account?.action === 'delete' && (
          <WarningList warnings={['A deleted account cannot be restored.']} />
        )}
        <Disclosure summary="Drafted rules">
          {draft.changes.map(({ path, text }) => (
            <CodeLine
              key={path}
              wrapped
              className="mt-2"
              text={`# ${path}\n${text ?? '# Deleted'}`.trimEnd()}
              copyLabel={`Copy ${path}`}
            />
          ))}
        </Disclosure>
        <PushPreview draft={draft} disabled={false} />
        <TextField
          label="Reason"
          name="reason"
          autoComplete="off"
          required
          maxLength={500}
          value={reason}
          hint="Shown in the revision history."
          onChange={({ target }) => onReason(target.value)}
        />
        <FormError>{saving.error?.message}</FormError>
        {saving.data?.pending && (
          <WarningList
            warnings={[
              `Saved as revision ${saving.data.revision}, but not deployed yet. ${saving.data.pending}`,
            ]}
          />
        )}
        <div className="flex justify-end gap-2">
          <ButtonLink href="/compliance/access" variant="quiet">
            {saving.isSuccess ? 'Back' : 'Cancel'}
          </ButtonLink>
          <Button
            type="submit"
            variant="danger"
            busy={saving.isPending}
            disabled={!isAccepted || blockers.length > 0 || saving.isSuccess}
          >
            Remove access
          </Button>
        </div>
      </form>
    </Card>
  );
}

function Impact({ affected, asService, unknown }: RemovalImpact) {
  return (
    <div className="flex flex-col gap-1">
      {affected.length === 0 ? (
        <p>No node has reported this account or key.</p>
      ) : (
        <p>
          Affects {formatPlural(affected.length, 'node')}: <Names nodes={affected} />
        </p>
      )}
      {asService.length > 0 && (
        <p className="text-warning">
          This is a system account, so removing it may stop a service or its jobs on{' '}
          <Names nodes={asService} />
        </p>
      )}
      {unknown.length > 0 && (
        <p className="text-warning">
          The accounts of {formatPlural(unknown.length, 'node')} are not fully known, so an
          administrator may be lost there without a warning: <Names nodes={unknown} />
        </p>
      )}
    </div>
  );
}

function Overrides({ overridden, silent, outdated }: RemovalOverrides) {
  if (overridden.length + silent.length + outdated.length === 0) return null;
  return (
    <div className="flex flex-col gap-1">
      {overridden.length > 0 && (
        <OverriddenRules rules={overridden}>
          These rules declare the account or a key. The removal overrides them, so remove it from
          their packs too:
        </OverriddenRules>
      )}
      {silent.length > 0 && (
        <p className="text-ink-2">
          These nodes did not report whether a rule declares it: <Names nodes={silent} />
        </p>
      )}
      {outdated.length > 0 && (
        <p className="text-warning">
          A rule that declares it will restore the access on these nodes, until their agent is
          upgraded: <Names nodes={outdated} />
        </p>
      )}
    </div>
  );
}

function Names({ nodes }: { readonly nodes: readonly NamedNode[] }) {
  return <NameList names={nodes.map(({ name }) => name)} />;
}
