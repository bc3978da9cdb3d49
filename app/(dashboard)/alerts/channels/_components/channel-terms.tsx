import { CheckField } from '@/app/_components/ui/check-field';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import type { ChannelFields } from './channel-form';

const SEVERITY_OPTIONS = [
  { value: 'unknown', label: 'all severities' },
  { value: 'warning', label: 'warning and above' },
  { value: 'critical', label: 'critical only' },
] as const;

interface ChannelTermsProps {
  readonly fields: ChannelFields;
  readonly hourlyError: string | undefined;
  readonly onChange: (change: Partial<ChannelFields>) => void;
}

/** Channel filters and limits that apply regardless of routes. */
export function ChannelTerms({ fields, hourlyError, onChange }: ChannelTermsProps) {
  return (
    <>
      <div className="grid items-start gap-5 sm:grid-cols-2">
        <SelectField
          label="Minimum severity"
          value={fields.severity}
          options={SEVERITY_OPTIONS}
          onChange={(severity) => onChange({ severity })}
        />
        <TextField
          label="Maximum messages per hour"
          name="channel-hourly"
          inputMode="numeric"
          autoComplete="off"
          value={fields.hourlyMax}
          error={hourlyError}
          hint="From 80 % of the limit, notifications are combined into digests. A new problem waits 5 minutes at most."
          onChange={({ target }) => onChange({ hourlyMax: target.value })}
        />
      </div>
      <CheckField
        label="Send resolved notifications"
        checked={fields.tellsRecovery}
        onChange={(sendResolved) => onChange({ tellsRecovery: sendResolved })}
      />
    </>
  );
}
