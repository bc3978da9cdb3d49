import { Disclosure } from '@/app/_components/ui/disclosure';
import { TextField } from '@/app/_components/ui/text-field';
import type { RouteErrors, RouteFields } from './route-form';

interface RouteTimesProps {
  readonly fields: RouteFields;
  readonly errors: RouteErrors;
  readonly onChange: (change: Partial<RouteFields>) => void;
}

const TIMES = [
  {
    name: 'gather',
    label: 'Group wait',
    hint: 'Problems within this period are sent as one message.',
  },
  {
    name: 'interval',
    label: 'Group interval',
    hint: 'Minimum time between updates for an alert. Further failures are sent sooner.',
  },
  {
    name: 'repeat',
    label: 'Repeat interval',
    hint: 'Applies while unacknowledged. Leave empty for no reminders.',
  },
] as const;

/** Route timing options. The defaults suit most routes. */
export function RouteTimes({ fields, errors, onChange }: RouteTimesProps) {
  const { gather, interval, repeat } = fields;
  const isWrong = TIMES.some(({ name }) => errors[name] !== undefined);
  return (
    <Disclosure
      summary="Timing"
      note={`group wait ${gather || '0s'}, updates every ${interval}, ${repeat === '' ? 'no reminders' : `repeats every ${repeat}`}`}
      open={isWrong}
    >
      <div className="grid items-start gap-5 pt-3 sm:grid-cols-3">
        {TIMES.map(({ name, label, hint }) => (
          <TextField
            key={name}
            label={label}
            name={`route-${name}`}
            autoComplete="off"
            spellCheck={false}
            value={fields[name]}
            error={errors[name]}
            hint={hint}
            onChange={({ target }) => onChange({ [name]: target.value })}
          />
        ))}
      </div>
    </Disclosure>
  );
}
