import type { ChangeEvent, ReactElement } from 'react';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import type { RuleField } from '@/common/packs/rule-form';

interface SchemaFieldProps {
  readonly field: RuleField;
  readonly value: string;
  readonly error: string | undefined;
  readonly onChange: (value: string) => void;
}

const ACRONYMS = /\b(?:uid|gid|url|sha256|sha1|md5|dword)\b/g;
const FORMATS: Partial<Record<RuleField['kind'], string>> = {
  list: 'One per line.',
  mapping: 'One NAME: VALUE per line.',
};

/** The input for one parameter of any rule type. */
export function SchemaField({ field, value, error, onChange }: SchemaFieldProps): ReactElement {
  const { name, kind, help, isRequired, fallback } = field;
  const words = name.replaceAll('_', ' ').replace(ACRONYMS, (word) => word.toUpperCase());
  const label = `${words.charAt(0).toUpperCase()}${words.slice(1)}${isRequired ? '' : ' (optional)'}`;
  const hint = [help, FORMATS[kind]].filter(Boolean).join(' ');
  if (kind === 'boolean' || kind === 'choice') {
    const choices = kind === 'boolean' ? ['true', 'false'] : field.choices;
    const options = [...new Set(['', ...choices, value])].map((choice) => ({
      value: choice,
      label: choice || (fallback === '' ? 'Not set' : `Default: ${fallback}`),
    }));
    const note = error === undefined ? hint : <span className="text-critical">{error}</span>;
    return <SelectField {...{ label, options, value, onChange }} hint={note} />;
  }
  const input = {
    ...{ label, name, hint, error, value },
    placeholder: fallback,
    spellCheck: false,
    autoComplete: 'off',
    onChange: ({ target }: ChangeEvent<HTMLInputElement | HTMLTextAreaElement>) =>
      onChange(target.value),
  };
  if (kind === 'text' || kind === 'number') return <TextField {...input} />;
  return <TextArea {...input} rows={kind === 'lines' ? 8 : 3} className="font-mono" />;
}
