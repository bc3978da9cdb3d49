'use client';
import { type FormEvent, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { localText, readLocalTime, zoneName } from '@/app/_lib/local-time';
import { shownNowMs } from '@/app/_lib/now';
import { HOUR_MS } from '@/common/base/duration';

const OFFERED = [
  { label: 'An hour ago', agoMs: HOUR_MS },
  { label: 'Yesterday', agoMs: 24 * HOUR_MS },
  { label: 'A week ago', agoMs: 7 * 24 * HOUR_MS },
  { label: 'A month ago', agoMs: 30 * 24 * HOUR_MS },
];

interface MomentDialogProps {
  readonly onMoment: (atMs: number) => void;
  readonly onClose: () => void;
}

/** Selects a past time in the browser's time zone. */
export function MomentDialog({ onMoment, onClose }: MomentDialogProps) {
  const [text, setText] = useState(() => localText(shownNowMs() - 24 * HOUR_MS));
  const [error, setError] = useState<string>();

  function choose(atMs: number): void {
    onMoment(atMs);
    onClose();
  }

  function submit(event: FormEvent) {
    event.preventDefault();
    const { atMs, problem } = readLocalTime(text);
    if (atMs <= shownNowMs()) choose(atMs);
    else setError(problem ?? 'Enter a time in the past.');
  }

  return (
    <Dialog title="Select a past time" onClose={onClose} className="sm:max-w-md">
      <DialogForm
        onSubmit={submit}
        does="Show"
        saving={{ isPending: false, error: null }}
        note={`Times are in ${zoneName()}.`}
        onCancel={onClose}
      >
        <div className="flex flex-wrap gap-2">
          {OFFERED.map(({ label, agoMs }) => (
            <Button key={label} onClick={() => choose(Math.round(shownNowMs() - agoMs))}>
              {label}
            </Button>
          ))}
        </div>
        <TextField
          label="Time"
          name="at"
          type="datetime-local"
          step={1}
          required
          value={text}
          onChange={(event) => setText(event.target.value)}
          error={error}
        />
      </DialogForm>
    </Dialog>
  );
}
