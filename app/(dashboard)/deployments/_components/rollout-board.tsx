'use client';
import { useMutation } from '@tanstack/react-query';
import Link from 'next/link';
import { type ReactNode, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { FormError } from '@/app/_components/ui/form-error';
import { Meter } from '@/app/_components/ui/meter';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import {
  isOpen,
  type RolloutState,
  type RolloutUndoing,
  type RolloutView,
} from '@/common/packs/rollout';
import { confirmedText, holdText } from '@/common/packs/rollout-text';
import { RolloutNodes } from './rollout-nodes';

interface RolloutBoardProps {
  readonly rollout: RolloutView;
  readonly mayChange: boolean;
  readonly onChange: () => void;
}

export const ROLLOUT_LOOKS: Readonly<
  Record<RolloutState, { readonly kind: StatusKind; readonly word: string }>
> = {
  waiting: { kind: 'pending', word: 'Awaiting approval' },
  running: { kind: 'pending', word: 'In progress' },
  paused: { kind: 'stale', word: 'Paused' },
  done: { kind: 'ok', word: 'Completed' },
  undone: { kind: 'critical', word: 'Rolled back' },
};

function lookOf(rollout: RolloutView): (typeof ROLLOUT_LOOKS)[RolloutState] {
  const { state, applied, fleet, unconfirmedRollbacks } = rollout;
  if (unconfirmedRollbacks > 0) return { kind: 'critical', word: 'Rollback not confirmed' };
  if (state !== 'done' || applied >= fleet) return ROLLOUT_LOOKS[state];
  return {
    kind: 'stale',
    word: `Ended, not confirmed on ${formatPlural(fleet - applied, 'node')}`,
  };
}

/** Rollout progress by wave, and what blocks it. */
export function RolloutBoard({ rollout, mayChange, onChange }: RolloutBoardProps) {
  const { firstRevision, state, reason, plan, nodes, heldMs } = rollout;
  const look = lookOf(rollout);
  const progress = [confirmedText(rollout), heldMs > 0 && holdText(rollout)].filter(Boolean);
  return (
    <Card flush title={`Rollout of revision ${firstRevision}`} note={<Status {...look} />}>
      <div className="flex flex-col gap-3 p-4">
        {reason !== '' && <p className="[overflow-wrap:anywhere]">{reason}</p>}
        <ol className="grid gap-2 sm:grid-cols-2 lg:grid-cols-4">
          {[...plan.waves.keys()].map((index) => (
            <WaveTile key={plan.waves.slice(0, index + 1).join()} rollout={rollout} index={index} />
          ))}
        </ol>
        <p className="text-small text-ink-3 first-letter:uppercase">{progress.join('; ')}.</p>
        {mayChange && isOpen(state) && <RolloutActions rollout={rollout} onChange={onChange} />}
      </div>
      <RolloutNodes nodes={nodes} isUndone={state === 'undone'} />
      <RolloutRollbacks undoings={rollout.undoings} />
    </Card>
  );
}

function WaveTile({ rollout, index }: { readonly rollout: RolloutView; readonly index: number }) {
  const { wave, plan, heldMs, nodes, state } = rollout;
  const own = nodes.filter((node) => node.wave === index + 1);
  const applied = own.filter((node) => node.state === 'taken').length;
  const isOver = index + 1 < wave || state === 'done';
  const percent = index + 1 === wave && !isOver ? (heldMs / plan.holdMs) * 100 : 0;
  const appliedPercent =
    state === 'undone' || own.length === 0 ? 100 : (applied / own.length) * 100;
  const ownText =
    state === 'undone' ? formatPlural(own.length, 'node') : `${applied} of ${own.length} applied`;
  const emptyText = isOver ? 'skipped' : 'pending';
  const laterText = state === 'undone' && !isOver ? 'not reached' : emptyText;
  const text = own.length > 0 ? ownText : laterText;
  return (
    <li className="flex flex-col gap-1.5 rounded-md border border-line p-2.5">
      <span className="flex justify-between gap-2">
        <span className="min-w-0 font-medium [overflow-wrap:anywhere]">{plan.waves[index]}</span>
        <span className="whitespace-nowrap text-small text-ink-3">{text}</span>
      </span>
      <Meter percent={isOver ? appliedPercent : percent} />
    </li>
  );
}

function RolloutActions({ rollout, onChange }: Omit<RolloutBoardProps, 'mayChange'>): ReactNode {
  const { rollouts } = useTRPC();
  const { scope, revision, state, plan } = rollout;
  const [isAborted, setIsAborted] = useState(false);
  const [isFinishing, setIsFinishing] = useState(false);
  const done = { onSuccess: onChange };
  const finish = useMutation(rollouts.finish.mutationOptions(done));
  const pause = useMutation(rollouts.pause.mutationOptions(done));
  const resume = useMutation(rollouts.resume.mutationOptions(done));
  const approve = useMutation(rollouts.approve.mutationOptions(done));
  const error = pause.error ?? resume.error ?? approve.error;
  return (
    <div className="flex flex-wrap items-center gap-2">
      <FormError>{error?.message}</FormError>
      {state === 'running' && <Button onClick={() => pause.mutate({ scope })}>Pause</Button>}
      {state === 'paused' && <Button onClick={() => resume.mutate({ scope })}>Resume</Button>}
      {state === 'waiting' && (
        <Button onClick={() => approve.mutate({ scope, revision, plan })}>Approve</Button>
      )}
      {state !== 'waiting' && <Button onClick={() => setIsFinishing(true)}>Finish now</Button>}
      {isFinishing && (
        <ConfirmDialog
          title="Finish now"
          does="Finish now"
          harmless
          busy={finish.isPending}
          error={finish.error?.message}
          onConfirm={() => finish.mutate({ scope, revision })}
          onClose={() => setIsFinishing(false)}
        >
          <p>
            All remaining nodes receive revision {revision} at once. From then on, a failure no
            longer rolls it back automatically.
          </p>
        </ConfirmDialog>
      )}
      <Button variant="danger" onClick={() => setIsAborted(true)}>
        Roll back
      </Button>
      {isAborted && (
        <AbortDialog
          scope={scope}
          onClose={() => {
            setIsAborted(false);
            onChange();
          }}
        />
      )}
    </div>
  );
}

function AbortDialog({ scope, onClose }: { readonly scope: string; readonly onClose: () => void }) {
  const { rollouts } = useTRPC();
  const [reason, setReason] = useState('');
  const saving = useMutation(rollouts.abort.mutationOptions({ onSuccess: onClose }));
  return (
    <Dialog title="Roll back" onClose={onClose}>
      <DialogForm
        does="Roll back"
        saving={saving}
        disabled={reason.trim() === ''}
        onCancel={onClose}
        onSubmit={(event) => {
          event.preventDefault();
          saving.mutate({ scope, reason });
        }}
      >
        <p>
          All updated nodes return to the previous revision. Files that the new rules changed are
          restored, and services that they stopped are started. Other changes, such as an installed
          package or a started service, cannot be undone automatically: they are listed on this page
          and raise an alert.
        </p>
        <TextField
          label="Reason"
          name="reason"
          maxLength={400}
          value={reason}
          onChange={({ target }) => setReason(target.value)}
        />
      </DialogForm>
    </Dialog>
  );
}

/** Changes made by rules, and their outcome after a rollback. */
function RolloutRollbacks({ undoings }: { readonly undoings: readonly RolloutUndoing[] }) {
  if (undoings.length === 0) return null;
  return (
    <Table caption="Changes made by rules" className="border-t border-line">
      <TableHead columns={['Node', 'Rule', 'Changes made by rules']} />
      <tbody>
        {undoings.map(({ nodeId, name, rule, text, isLeft }) => (
          <tr key={`${nodeId} ${rule} ${text}`}>
            <RowTh>
              <Link href={`/nodes/${nodeId}/compliance`} className="font-medium hover:underline">
                {name}
              </Link>
            </RowTh>
            <Td className="[overflow-wrap:anywhere]">{rule}</Td>
            <Td className="[overflow-wrap:anywhere]">
              <Status
                kind={isLeft ? 'warning' : 'ok'}
                word={isLeft ? 'Action required' : 'Rolled back'}
              />
              <span className="block text-small text-ink-3">{text}</span>
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
