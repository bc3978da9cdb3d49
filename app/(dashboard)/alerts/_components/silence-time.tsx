import { Chip } from '@/app/_components/ui/chip';
import { ChipSet } from '@/app/_components/ui/chip-set';
import { TextField } from '@/app/_components/ui/text-field';
import { REPEATS, readStart } from './silence-form';
import type { SilencePartProps } from './silence-matchers';
import { TimeZoneField } from './time-zone-field';

const DURATIONS = ['30m', '2h', '8h', '1d', '7d'] as const;

/** Start, duration and recurrence. */
export function SilenceTime({ fields, errors, onChange }: SilencePartProps) {
  const { starts, duration, repeat, rule } = fields;
  return (
    <div className="grid items-start gap-5 sm:grid-cols-2">
      <div className="flex flex-col gap-1.5">
        <TextField
          label="Duration"
          name="duration"
          autoComplete="off"
          spellCheck={false}
          value={duration}
          error={errors.duration}
          onChange={({ target }) => onChange({ duration: target.value })}
        />
        <div className="flex flex-wrap gap-1.5">
          {DURATIONS.map((preset) => (
            <Chip
              key={preset}
              pressed={duration.trim() === preset}
              onPress={() => onChange({ duration: preset })}
            >
              {preset}
            </Chip>
          ))}
        </div>
      </div>
      <TextField
        label="Starts"
        name="starts"
        type="datetime-local"
        value={starts}
        error={errors.starts}
        hint={`${readStart(fields).warning ?? 'Default: now'}.`}
        onChange={({ target }) => onChange({ starts: target.value })}
      />
      <div className="sm:col-span-2">
        <ChipSet label="Repeat">
          {REPEATS.map(({ value, label }) => (
            <Chip
              key={value}
              pressed={repeat === value}
              onPress={() => onChange({ repeat: value })}
            >
              {label}
            </Chip>
          ))}
        </ChipSet>
      </div>
      {(repeat !== 'never' || starts !== '') && (
        <TimeZoneField
          name="timeZone"
          value={fields.timeZone}
          onChange={(timeZone) => onChange({ timeZone })}
        />
      )}
      {repeat === 'rule' && (
        <TextField
          label="Rule"
          name="rule"
          autoComplete="off"
          spellCheck={false}
          placeholder="FREQ=MONTHLY;BYDAY=2TU"
          value={rule}
          error={errors.rule}
          hint="An RFC 5545 recurrence rule. The example means the second Tuesday of each month."
          onChange={({ target }) => onChange({ rule: target.value })}
        />
      )}
    </div>
  );
}
