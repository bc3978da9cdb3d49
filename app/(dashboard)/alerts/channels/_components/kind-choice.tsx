'use client';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { TextField } from '@/app/_components/ui/text-field';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { type ChannelFields, readLine } from './channel-form';

interface KindChoiceProps {
  readonly onChoose: (choice: Pick<ChannelFields, 'kind'> & Partial<ChannelFields>) => void;
}

/** The first step for a new channel: a shoutrrr, Apprise or webhook URL, or a type. */
export function KindChoice({ onChoose }: KindChoiceProps) {
  const [line, setLine] = useState('');
  const [problem, setProblem] = useState<string>();

  function read(text: string): void {
    const found = readLine(text);
    if ('problem' in found) setProblem(found.problem);
    else onChoose({ kind: found.kind, values: found.values });
  }

  return (
    <div className="flex flex-col gap-5 p-4">
      <fieldset>
        <legend className="mb-1.5 font-medium">Choose a type</legend>
        <div className="grid grid-cols-2 gap-2 sm:grid-cols-4">
          {Object.values(CHANNEL_KINDS).map(({ name, label }) => (
            <Button key={name} onClick={() => onChoose({ kind: name })}>
              {label}
            </Button>
          ))}
        </div>
      </fieldset>
      <form
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          read(line);
        }}
      >
        <TextField
          label="Or paste a URL"
          name="channel-line"
          autoComplete="off"
          spellCheck={false}
          placeholder="slack://… ntfy://… smtp://… https://hooks.slack.com/…"
          value={line}
          error={problem}
          hint="A shoutrrr or Apprise URL, or the webhook URL from the service."
          end={
            line !== '' && (
              <Button type="submit" variant="quiet" className="h-7 max-md:h-9">
                Next
              </Button>
            )
          }
          onChange={({ target: { value } }) => {
            setLine(value);
            setProblem(undefined);
            // A URL that is being typed is valid long before it is complete.
            if (value.length > line.length + 1) read(value);
          }}
        />
      </form>
    </div>
  );
}
