'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { oneGroupError } from '@/app/_components/group-set/prepare-group-set';
import { GroupSetField } from '@/app/_components/group-set-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { DAY_MS } from '@/common/base/duration';

/** The target node; empty means all nodes. */
export interface Waived {
  readonly nodeId: string;
  readonly nodeName: string;
}

interface WaiveDialogProps extends Waived {
  readonly rules: string;
  readonly rule: string;
  readonly title: string;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

const ENDS = [
  { value: '7', label: 'in a week' },
  { value: '30', label: 'in 30 days' },
  { value: '90', label: 'in 90 days' },
  { value: '365', label: 'in a year' },
] as const;

/** Waives a rule, with an owner and an expiry. */
export function WaiveDialog(props: WaiveDialogProps) {
  const { rules, rule, title, nodeId, nodeName, onDone, onClose } = props;
  const trpc = useTRPC();
  const [reason, setReason] = useState('');
  const [owner, setOwner] = useState('');
  const [days, setDays] = useState<(typeof ENDS)[number]['value']>('30');
  const [group, setGroup] = useState('');
  const save = useMutation(trpc.compliance.waive.mutationOptions({ onSuccess: onDone }));
  const wanted = () => ({
    rules,
    rule,
    nodeId,
    group: group.trim(),
    reason: reason.trim(),
    owner: owner.trim(),
    expiresMs: shownNowMs() + Number(days) * DAY_MS,
  });
  const isReady = reason.trim().length >= 3 && owner.trim() !== '';

  function submit(event: FormEvent) {
    event.preventDefault();
    if (isReady) save.mutate(wanted());
  }

  return (
    <Dialog title={`Waive ${title}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does="Waive"
        saving={save}
        disabled={!isReady}
        onCancel={onClose}
      >
        <p className="text-ink-2">
          {nodeId === '' ? 'The rule' : `On ${nodeName}, the rule`} is not scored or enforced until
          the waiver expires. It is still evaluated, and all users can see who waived it.
        </p>
        <TextField
          label="Reason"
          name="reason"
          autoComplete="off"
          maxLength={1_000}
          value={reason}
          onChange={({ target }) => setReason(target.value)}
        />
        <TextField
          label="Owner"
          name="owner"
          autoComplete="off"
          maxLength={200}
          value={owner}
          hint="Required. A person or a team."
          onChange={({ target }) => setOwner(target.value)}
        />
        {nodeId === '' && (
          <GroupSetField
            label="Group"
            name="group"
            placeholder="All nodes"
            validate={oneGroupError}
            value={group}
            onChange={setGroup}
          />
        )}
        <SelectField label="Expires" value={days} onChange={setDays} options={ENDS} />
        <CopyAs path="compliance.waive" input={isReady ? wanted() : undefined} />
      </DialogForm>
    </Dialog>
  );
}
