import { PasswordField } from '@/app/_components/ui/password-field';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import type { ChannelRow } from '@/common/alerting/channel';
import type { ChannelField } from '@/common/alerting/channels/channel-kind';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { type ChannelErrors, type ChannelFields, isSecretUnchanged } from './channel-form';

interface KindFieldsProps {
  readonly fields: ChannelFields;
  readonly channel: ChannelRow | undefined;
  readonly errors: ChannelErrors['values'];
  readonly onChange: (change: Pick<ChannelFields, 'values'>) => void;
}

/** Form fields generated from the channel type's definition. */
export function KindFields({ fields, channel, errors, onChange }: KindFieldsProps) {
  return (
    <div className="grid items-start gap-5 sm:grid-cols-2">
      {CHANNEL_KINDS[fields.kind].fields.map((field) => (
        <KindField
          key={`${fields.kind} ${field.name}`}
          field={field}
          value={fields.values[field.name] ?? ''}
          isRetained={isSecretUnchanged(field.name, fields, channel)}
          error={errors[field.name]}
          onChange={(value) => onChange({ values: { ...fields.values, [field.name]: value } })}
        />
      ))}
    </div>
  );
}

interface KindFieldProps {
  readonly field: ChannelField;
  readonly value: string;
  /** Whether a stored secret is left unchanged. */
  readonly isRetained: boolean;
  readonly error: string | undefined;
  readonly onChange: (value: string) => void;
}

function KindField({ field, value, isRetained: kept, error, onChange }: KindFieldProps) {
  const { name, label, help, example, isSecret, isOptional, choices } = field;
  const [usual = ''] = choices ?? [];
  if (choices !== undefined) {
    return (
      <SelectField
        label={label}
        value={value === '' ? usual : value}
        options={choices.map((choice) => ({ value: choice, label: choice }))}
        onChange={onChange}
        hint={help}
      />
    );
  }
  const shared = {
    label: isOptional ? `${label} (optional)` : label,
    name: `channel-${name}`,
    spellCheck: false,
    autoCapitalize: 'none',
    value,
    error,
    hint: help,
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      onChange(target.value),
  };
  return isSecret ? (
    <PasswordField
      {...shared}
      autoComplete="new-password"
      placeholder={kept ? 'saved; type to replace' : example}
    />
  ) : (
    <TextField {...shared} autoComplete="off" placeholder={example} />
  );
}
