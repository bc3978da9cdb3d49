import { CheckField } from '@/app/_components/ui/check-field';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { TextField } from '@/app/_components/ui/text-field';
import { SeverityPicker } from './severity-picker';
import type { SilencePartProps } from './silence-matchers';

/** Advanced options. */
export function SilenceOptions({ fields, errors, onChange }: SilencePartProps) {
  return (
    <Disclosure summary="More" note="severities, expiry, ticket" open={errors.ticket !== undefined}>
      <div className="flex flex-col gap-5 pt-3">
        <SeverityPicker
          value={fields.severities}
          onChange={(severities) => onChange({ severities })}
        />

        {fields.repeat === 'never' && (
          <CheckField
            label="Expire when all problems are resolved"
            checked={fields.endsWhenWell}
            onChange={(endsWhenWell) => onChange({ endsWhenWell })}
            hint="Later problems send notifications again."
          />
        )}
        <TextField
          label="Ticket"
          name="ticket"
          type="url"
          autoComplete="off"
          placeholder="https://"
          value={fields.ticket}
          error={errors.ticket}
          onChange={({ target }) => onChange({ ticket: target.value })}
        />
      </div>
    </Disclosure>
  );
}
