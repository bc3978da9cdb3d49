'use client';

import { type ReactElement, type ReactNode, useEffect, useRef } from 'react';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import { secretsIn } from '@/common/monitoring/probe-secrets';
import type { MonitorForm, MonitorTextField } from './monitor-form';

export const COLUMNS = 'grid items-start gap-4 sm:grid-cols-2';

export interface MonitorFieldsProps {
  readonly form: MonitorForm;
  readonly errors: Readonly<Record<string, string>>;
  readonly storedSecrets: readonly string[];
  readonly onChange: (change: Partial<MonitorForm>) => void;
}

interface FieldProps extends MonitorFieldsProps {
  readonly name: MonitorTextField;
  readonly label: string;
  readonly hint?: string;
  readonly placeholder?: string;
  readonly isMultiline?: boolean;
}

export function Field({
  form,
  errors,
  onChange,
  name,
  label,
  hint,
  placeholder,
  isMultiline,
}: FieldProps): ReactElement {
  const props = {
    name,
    label,
    hint,
    placeholder,
    autoComplete: 'off',
    autoCapitalize: 'none',
    spellCheck: false,
    value: form[name],
    error: errors[name],
    onChange: ({ target }: { target: { value: string } }) => onChange({ [name]: target.value }),
  };
  if (!isMultiline) return <TextField {...props} />;
  return (
    <div className="sm:col-span-2">
      <TextArea {...props} rows={2} className="font-mono" />
    </div>
  );
}

/** One write-only input for each secret that `text` refers to. */
export function SecretFields({
  form,
  storedSecrets,
  onChange,
  text,
  label,
}: MonitorFieldsProps & { readonly text: string; readonly label?: string }): ReactElement[] {
  return secretsIn(text).map((name) => (
    <TextField
      key={name}
      name={`secret-${name}`}
      type="password"
      autoComplete="new-password"
      label={label ?? `Secret ${name}`}
      placeholder={storedSecrets.includes(name) ? 'Stored' : ''}
      hint={
        storedSecrets.includes(name)
          ? 'Enter it again if you change the URL, request or nodes.'
          : 'Required. It will be encrypted and never shown again.'
      }
      value={form.secrets[name] ?? ''}
      onChange={({ target }) => onChange({ secrets: { ...form.secrets, [name]: target.value } })}
    />
  ));
}

/** Collapsed fields. An invalid one opens the section. */
export function Section({
  summary,
  note,
  children,
}: {
  summary: string;
  note: string;
  children: ReactNode;
}): ReactElement {
  const fields = useRef<HTMLDivElement>(null);
  useEffect(() => {
    fields.current
      ?.querySelector('[aria-invalid=true], [role=alert]')
      ?.closest('details')
      ?.setAttribute('open', '');
  });
  return (
    <Disclosure summary={summary} note={note}>
      <div ref={fields} className={`${COLUMNS} pt-1 pb-4`}>
        {children}
      </div>
    </Disclosure>
  );
}
