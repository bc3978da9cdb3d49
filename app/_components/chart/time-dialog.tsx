'use client';
import { type FormEvent, useState } from 'react';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { localText, readLocalTime, zoneName } from '@/app/_lib/local-time';
import { shownNowMs } from '@/app/_lib/now';
import { Dialog } from '../ui/dialog';
import { TextField } from '../ui/text-field';
import { parseTimeRange, spanOf, type TimeRange } from './time-range';

interface TimeDialogProps {
  readonly time: TimeRange;
  readonly onTime: (time: TimeRange) => void;
  readonly onClose: () => void;
}

/** Selects a custom range in the browser's time zone. */
export function TimeDialog({ time, onTime, onClose }: TimeDialogProps) {
  const [{ fromMs, toMs }] = useState(() => spanOf(time, shownNowMs()));
  const [from, setFrom] = useState(localText(fromMs));
  const [to, setTo] = useState(localText(toMs));
  const [error, setError] = useState<string>();

  function submit(event: FormEvent) {
    event.preventDefault();
    const [start, end] = [readLocalTime(from), readLocalTime(to)];
    const wanted = { range: null, from: start.atMs, to: end.atMs };
    const parsed = parseTimeRange(wanted);
    if (parsed.kind === 'fixed') {
      onTime(parsed);
      onClose();
    } else
      setError(
        start.problem ?? end.problem ?? 'The end must be at least ten seconds after the start.',
      );
  }

  return (
    <Dialog title="Time range" onClose={onClose} className="sm:max-w-lg">
      <DialogForm
        onSubmit={submit}
        does="Show"
        saving={{ isPending: false, error: null }}
        note={`Times are in ${zoneName()}.`}
        onCancel={onClose}
      >
        <div className="grid gap-4 sm:grid-cols-2">
          <TextField
            label="From"
            name="from"
            type="datetime-local"
            step={1}
            required
            value={from}
            onChange={(event) => setFrom(event.target.value)}
          />
          <TextField
            label="To"
            name="to"
            type="datetime-local"
            step={1}
            required
            value={to}
            onChange={(event) => setTo(event.target.value)}
            error={error}
          />
        </div>
      </DialogForm>
    </Dialog>
  );
}
