import { Plus, X } from 'lucide-react';
import { useState } from 'react';
import { Button, IconButton } from '@/app/_components/ui/button';
import { Chip } from '@/app/_components/ui/chip';
import { Segmented } from '@/app/_components/ui/segmented';
import { TextField } from '@/app/_components/ui/text-field';
import { shownNowMs } from '@/app/_lib/now';
import type { ChannelRow } from '@/common/alerting/channel';
import { localTimeZone } from '@/common/base/time-zone';
import { RotaEditor } from './rota-editor';
import type { StepFields } from './route-form';

interface RouteStepsProps {
  readonly steps: readonly StepFields[];
  readonly channels: readonly ChannelRow[];
  readonly errors: Readonly<Record<string, string>>;
  readonly onChange: (steps: readonly StepFields[]) => void;
}

const STEPS_MAX = 8;
const MODES = [
  { value: 'all', label: 'All at once' },
  { value: 'rota', label: 'Weekly rota' },
] as const;

/** Notification and escalation steps. */
export function RouteSteps({ steps, channels, errors, onChange }: RouteStepsProps) {
  const put = (changed: StepFields) =>
    onChange(steps.map((step) => (step.key === changed.key ? changed : step)));
  return (
    <fieldset className="flex min-w-0 flex-col gap-3">
      <legend className="mb-1.5 font-medium">Notification steps</legend>
      {steps.length === 0 && (
        <p className="text-ink-2">No steps. Matching alerts send no notifications.</p>
      )}
      {steps.map((step, index) => (
        <Step
          key={step.key}
          step={step}
          index={index}
          channels={channels}
          error={errors[step.key]}
          onChange={put}
          onRemove={() => onChange(steps.filter((other) => other !== step))}
        />
      ))}
      {steps.length < STEPS_MAX && (
        <div>
          <Button icon={Plus} onClick={() => onChange([...steps, nextStep(steps)])}>
            {steps.length === 0 ? 'Add notification step' : 'Add escalation step'}
          </Button>
        </div>
      )}
    </fieldset>
  );
}

function nextStep(steps: readonly StepFields[]): StepFields {
  const key = String(1 + Math.max(-1, ...steps.map((step) => Number(step.key))));
  return { key, after: steps.length === 0 ? '' : '15m', channelIds: [] };
}

interface StepProps {
  readonly step: StepFields;
  readonly index: number;
  readonly channels: readonly ChannelRow[];
  readonly error: string | undefined;
  readonly onChange: (step: StepFields) => void;
  readonly onRemove: () => void;
}

function Step({ step, index, channels, error, onChange, onRemove }: StepProps) {
  const { after, channelIds, rota } = step;
  /** Restored when the user switches back, so that a misclick does not lose its overrides. */
  const [lastRota, setLastRota] = useState(rota);
  function setMode(mode: 'all' | 'rota'): void {
    const fresh = { weekday: 0, time: '09:00', timeZone: localTimeZone(), nowMs: shownNowMs() };
    setLastRota(rota ?? lastRota);
    onChange({ ...step, rota: mode === 'all' ? undefined : (lastRota ?? fresh) });
  }
  return (
    <div className="flex items-start gap-3 rounded-md border border-line p-3">
      <div className="grid min-w-0 flex-1 items-start gap-3 sm:grid-cols-[9rem_minmax(0,1fr)]">
        <TextField
          label="After"
          name={`step-${index}`}
          autoComplete="off"
          spellCheck={false}
          placeholder="immediately"
          value={after}
          hint={index === 0 ? undefined : 'If still unacknowledged.'}
          onChange={({ target }) => onChange({ ...step, after: target.value })}
        />
        <fieldset className="min-w-0">
          <legend className="mb-1.5 font-medium">Channels</legend>
          <div className="flex flex-wrap gap-1.5">
            {channels.length === 0 && (
              <span className="text-ink-3">No channels yet. Add one in Channels.</span>
            )}
            {channels.map(({ id, name }) => (
              <Chip
                key={id}
                pressed={channelIds.includes(id)}
                onPress={() => onChange({ ...step, channelIds: toggled(channelIds, id) })}
              >
                <span className="max-w-48 truncate">{name}</span>
              </Chip>
            ))}
          </div>
          {error !== undefined && (
            <p role="alert" className="mt-1.5 text-small text-critical">
              {error}
            </p>
          )}
        </fieldset>
        <div className="flex min-w-0 flex-col gap-3 sm:col-span-2">
          <div>
            <Segmented
              label="Channels to notify"
              options={MODES}
              value={rota === undefined ? 'all' : 'rota'}
              onChange={setMode}
            />
          </div>
          {rota !== undefined && (
            <RotaEditor step={step} rota={rota} channels={channels} onChange={onChange} />
          )}
        </div>
      </div>
      <IconButton label="Remove step" icon={X} onClick={onRemove} />
    </div>
  );
}

function toggled(ids: readonly string[], id: string): readonly string[] {
  return ids.includes(id) ? ids.filter((other) => other !== id) : [...ids, id];
}
