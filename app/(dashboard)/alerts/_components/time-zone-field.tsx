import { useId } from 'react';
import { TextField } from '@/app/_components/ui/text-field';
import { isKnownTimeZone, timeZoneWarnings } from '@/common/base/time-zone';

interface TimeZoneFieldProps {
  readonly name: string;
  readonly value: string;
  readonly error?: string | undefined;
  readonly onChange: (value: string) => void;
}

/** Time zone input with autocompletion from the browser's zone list. */
export function TimeZoneField({ name, value, error, onChange }: TimeZoneFieldProps) {
  const id = useId();
  const [warning] = isKnownTimeZone(value.trim()) ? timeZoneWarnings(value.trim()) : [];
  return (
    <div>
      <TextField
        label="Time zone"
        name={name}
        list={id}
        autoComplete="off"
        spellCheck={false}
        value={value}
        validate={zoneError}
        error={error}
        hint={warning ?? 'Keeps the same local time across daylight saving changes.'}
        onChange={({ target }) => onChange(target.value)}
      />
      <datalist id={id}>
        {Intl.supportedValuesOf('timeZone').map((zone) => (
          <option key={zone} value={zone} />
        ))}
      </datalist>
    </div>
  );
}

function zoneError(zone: string): string | undefined {
  return isKnownTimeZone(zone.trim()) ? undefined : timeZoneWarnings(zone.trim())[0];
}
