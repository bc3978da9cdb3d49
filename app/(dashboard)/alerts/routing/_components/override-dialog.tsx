'use client';
import { useMutation } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { WarningList } from '@/app/_components/ui/warning-list';
import { focusError } from '@/app/_lib/focus-error';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import type { ChannelRow } from '@/common/alerting/channel';
import { hoursText } from '@/common/alerting/route-hours';
import { movedPeriod, periodOf, replacedText, tonight } from './override-form';
import type { RouteRota } from './prepare-routes';

interface OverrideDialogProps {
  readonly rotas: readonly [RouteRota, ...RouteRota[]];
  readonly channels: readonly ChannelRow[];
  /** The zone of the week view, in which the times are typed. */
  readonly timeZone: string;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Puts another channel on call for a period. */
export function OverrideDialog({
  rotas,
  channels,
  timeZone,
  onDone,
  onClose,
}: OverrideDialogProps) {
  const add = useMutation(useTRPC().routes.addOverride.mutationOptions({ onSuccess: onDone }));
  const [key, setKey] = useState('');
  const [chosenId, setChosenId] = useState('');
  const [typed, setTyped] = useState(() => tonight(shownNowMs(), timeZone));
  const chosen = rotas.find((one) => one.key === key) ?? rotas[0];
  const { route, step, channelIds } = chosen;
  const offered = channels
    .filter(({ isOn }) => isOn)
    .toSorted((a, b) => Number(channelIds.includes(b.id)) - Number(channelIds.includes(a.id)));
  const { period, errors } = periodOf(typed, timeZone);
  const edit =
    period && chosenId !== ''
      ? { routeId: route.id, step, channelId: chosenId, ...period }
      : undefined;
  const [isTried, setIsTried] = useState(false);

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    setIsTried(true);
    if (edit === undefined) focusError(event.currentTarget);
    else add.mutate(edit);
  }

  return (
    <Dialog title="Add override" onClose={onClose}>
      <DialogForm onSubmit={submit} noValidate does="Add override" saving={add} onCancel={onClose}>
        {rotas.length > 1 && (
          <SelectField
            label="Rota"
            options={rotas.map((one) => ({ value: one.key, label: one.label }))}
            value={chosen.key}
            onChange={setKey}
          />
        )}
        <SelectField
          label="Channel on call"
          options={[
            { value: '', label: 'Select a channel' },
            ...offered.map(({ id, name }) => ({ value: id, label: name })),
          ]}
          value={chosenId}
          onChange={setChosenId}
          hint={
            isTried && chosenId === '' ? (
              <span role="alert" className="text-critical">
                Select the channel that takes over.
              </span>
            ) : undefined
          }
        />
        <div className="grid items-start gap-5 sm:grid-cols-2">
          <TextField
            label="From"
            name="override-from"
            type="datetime-local"
            value={typed.from}
            error={errors.from}
            onChange={({ target }) => setTyped(movedPeriod(typed, target.value))}
          />
          <TextField
            label="Until"
            name="override-until"
            type="datetime-local"
            value={typed.until}
            error={errors.until}
            onChange={({ target }) => setTyped({ ...typed, until: target.value })}
          />
        </div>
        <div role="status" className="flex flex-col gap-2 text-ink-2">
          <p>
            {period && replacedText(chosen, period, channels)} Times are in {timeZone}.
          </p>
          {route.hours !== null && (
            <WarningList
              warnings={[
                `It applies only during the hours of “${route.name}”: ${hoursText(route.hours)}.`,
              ]}
            />
          )}
        </div>
        <CopyAs path="routes.addOverride" input={edit} />
      </DialogForm>
    </Dialog>
  );
}
