import { PasswordField } from '@/app/_components/ui/password-field';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import { type ParameterValue, parameterMismatch } from '@/common/base/parameter';
import type { ParameterField } from '@/common/packs/edits/parameter-fields';

interface ParameterInputProps {
  readonly field: ParameterField;
  /** Empty inherits from lower levels. */
  readonly text: string;
  readonly onChange: (text: string) => void;
}

/** A type-specific parameter input with help text. */
export function ParameterInput({ field, text, onChange }: ParameterInputProps) {
  const { name, type, help, unit, isSecret, isSet } = field;
  const otherwise = textOfParameter(field.inherited).replaceAll('\n', ', ');
  const label = unit === undefined ? name : `${name} (${unit})`;
  const choices = type === 'bool' ? ['true', 'false'] : field.choices?.map(String);
  if (choices !== undefined) {
    const options = choices.map((value) => ({ value, label: value }));
    options.unshift({ value: '', label: `Default: ${otherwise}` });
    return (
      <SelectField label={label} hint={help} value={text} options={options} onChange={onChange} />
    );
  }
  const common = {
    label,
    name,
    value: text,
    autoComplete: 'off',
    spellCheck: false,
    hint: otherwise === '' ? help : `${help} Default: ${otherwise}.`,
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      onChange(target.value),
  };
  const placeholder =
    isSecret && isSet ? 'Set. Enter it again if you change the target.' : undefined;
  if (type === 'mapping') {
    const hint = `${help} YAML or JSON. It replaces the whole default.`;
    return (
      <TextArea
        {...common}
        hint={hint}
        placeholder={textOfParameter(field.inherited)}
        rows={8}
        className="font-mono"
      />
    );
  }
  if (field.multiline)
    return <TextArea {...common} placeholder={placeholder} rows={3} className="font-mono" />;
  if (isSecret)
    return <PasswordField {...common} placeholder={placeholder} autoComplete="new-password" />;
  if (type === 'strings') {
    return <TextArea {...common} hint={`${common.hint} One per line.`} rows={3} />;
  }
  return <TextField {...common} {...(type !== 'string' && numberProps(field, text))} />;
}

function numberProps(field: ParameterField, text: string) {
  const { type, min, max } = field;
  const misfit = text === '' ? undefined : parameterMismatch(field, Number(text));
  return {
    type: 'number',
    step: type === 'int' ? 1 : 'any',
    min,
    max,
    error: misfit && `Expected ${misfit}.`,
  };
}

export function textOfParameter(value: ParameterValue | null): string {
  if (value === null) return '';
  if (Array.isArray(value)) return value.join('\n');
  return typeof value === 'object' ? JSON.stringify(value, null, 2) : String(value);
}

/** Formats a parameter in command-line syntax. */
export function writtenParameter({ type }: ParameterField, text: string): string {
  return type === 'strings' ? JSON.stringify(text.split('\n').filter((line) => line !== '')) : text;
}
