'use client';

import type { ReactElement } from 'react';
import { CheckField } from '@/app/_components/ui/check-field';
import { SelectField } from '@/app/_components/ui/select-field';
import { secretsIn } from '@/common/monitoring/probe-secrets';
import { Field, type MonitorFieldsProps, SecretFields, Section } from './form-parts';

const AUTHENTICATION = [
  { value: 'none', label: 'None' },
  { value: 'basic', label: 'User and password' },
  { value: 'bearer', label: 'Bearer token' },
] as const;
const SECRET_ENCODINGS = [
  { value: '', label: 'Default' },
  { value: 'true', label: 'Encode for JSON, form or XML' },
  { value: 'false', label: 'Send as entered' },
];
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];

export function AuthenticationFields(props: MonitorFieldsProps): ReactElement {
  const { form, onChange } = props;
  return (
    <>
      <SelectField
        label="Authentication"
        options={AUTHENTICATION}
        value={form.auth}
        onChange={(auth) => onChange({ auth })}
      />
      {form.auth === 'bearer' && (
        <div className="sm:col-span-2">
          <SecretFields {...props} text={form.bearer} label="Token" />
        </div>
      )}
      {form.auth === 'basic' && (
        <>
          <Field {...props} name="user" label="User" />
          <SecretFields {...props} text={form.password} label="Password" />
        </>
      )}
    </>
  );
}

export function HttpSections(props: MonitorFieldsProps): ReactElement {
  const { form, errors, onChange } = props;
  const method = form.method || (form.body === '' ? 'GET' : 'POST');
  return (
    <>
      <Section summary="Request" note="Method, headers, body, proxy">
        <SelectField
          label="Method"
          options={[...new Set([...METHODS, method])].map((value) => ({ value, label: value }))}
          value={method}
          onChange={(next) => onChange({ method: next })}
          hint={
            errors.method && (
              <span role="alert" className="text-critical">
                {errors.method}
              </span>
            )
          }
        />
        <Field {...props} name="proxy" label="Proxy" placeholder="None" />
        {form.proxy + form.proxy_user !== '' && (
          <Field {...props} name="proxy_user" label="Proxy user" />
        )}
        {form.proxy_user !== '' && (
          <SecretFields {...props} text={form.proxy_password} label="Proxy password" />
        )}
        <Field
          {...props}
          isMultiline
          name="headers"
          label="Headers"
          placeholder={`Content-Type: application/json\nX-Api-Key: \${API_KEY}`}
          hint={`One per line. Write \${NAME} for a secret, here or in the body, and enter its value below.`}
        />
        <Field
          {...props}
          isMultiline
          name="body"
          label="Body"
          hint="Sent as form data, unless you set a Content-Type header."
        />
        <SecretFields {...props} text={`${form.headers}\n${form.body}`} />
        {secretsIn(form.body).length > 0 && (
          <SelectField
            label="Secrets in the body"
            options={SECRET_ENCODINGS}
            value={form.encode_secrets}
            onChange={(encode_secrets) => onChange({ encode_secrets })}
            hint="By default they are encoded, unless an earlier version of OpsBro stored them."
          />
        )}
      </Section>
      <Section summary="Expected response" note="Status, text, JSON">
        <Field {...props} name="expect" label="Expected status" placeholder="200-399" />
        <Field {...props} name="contains" label="Response must contain" />
        <Field
          {...props}
          isMultiline
          name="json"
          label="JSON assertions"
          placeholder={'status = UP\nqueues[0].size < 100'}
          hint="One per line: a path or JSONPath, then =, !=, <, <=, > or >= and a value. All matches must satisfy it."
        />
        <CheckField
          label="Follow redirects"
          checked={form.follow}
          onChange={(follow) => onChange({ follow })}
        />
      </Section>
    </>
  );
}
