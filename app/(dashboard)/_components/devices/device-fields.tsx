'use client';
import type { ComponentProps, ReactElement } from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { CheckField } from '@/app/_components/ui/check-field';
import { FormSection } from '@/app/_components/ui/form-section';
import { Segmented } from '@/app/_components/ui/segmented';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import type { DeviceForm } from './device-form';

interface DeviceFieldsProps {
  readonly form: DeviceForm;
  readonly errors: Readonly<Record<string, string>>;
  readonly onChange: (change: Partial<DeviceForm>) => void;
}

const COLUMNS = 'grid items-start gap-4 sm:grid-cols-2';
const SECRET = { type: 'password', autoComplete: 'new-password' } as const;

const VERSIONS = [
  { value: '2c', label: 'SNMPv2c' },
  { value: '3', label: 'SNMPv3' },
  { value: '1', label: 'SNMPv1' },
] as const;
const AUTHENTICATIONS = [
  { value: 'sha', label: 'SHA-1' },
  { value: 'sha224', label: 'SHA-224' },
  { value: 'sha256', label: 'SHA-256' },
  { value: 'sha384', label: 'SHA-384' },
  { value: 'sha512', label: 'SHA-512' },
  { value: 'md5', label: 'MD5' },
] as const;
const PRIVACIES = [
  { value: 'aes', label: 'AES-128' },
  { value: 'aes256', label: 'AES-256' },
  { value: 'aes256-cisco', label: 'AES-256 (Cisco)' },
  { value: 'none', label: 'None' },
] as const;

export function DeviceFields({
  isNew,
  ...props
}: DeviceFieldsProps & { isNew: boolean }): ReactElement {
  const { form, errors, onChange } = props;
  const hasPollingError = ['intervalSeconds', 'nodes', 'group'].some((name) => name in errors);
  return (
    <>
      <div className={COLUMNS}>
        <Field {...props} name="address" label="Address" placeholder="10.0.0.2 or switch-1:161" />
        {isNew && (
          <Field {...props} name="name" label="Name" placeholder="From the test or address" />
        )}
      </div>
      {!isNew && (
        <CheckField
          label="Replace the credentials"
          hint="Required when the address or the polling nodes change."
          checked={form.hasCredentials}
          onChange={(hasCredentials) => onChange({ hasCredentials })}
        />
      )}
      {form.hasCredentials && <CredentialFields {...props} />}
      <FormSection
        summary="Polling"
        note={`every ${form.intervalSeconds} s`}
        hasError={hasPollingError}
      >
        <div className={COLUMNS}>
          <Field
            {...props}
            name="intervalSeconds"
            label="Interval in seconds"
            inputMode="numeric"
          />
          <GroupSetField
            name="group"
            label="From group"
            placeholder="All nodes"
            value={form.group}
            error={errors.group}
            onChange={(group) => onChange({ group })}
          />
          <Field
            {...props}
            name="nodes"
            label="Or from these nodes"
            placeholder="web-1, web-2"
            hint="A polling node receives the credentials."
          />
        </div>
      </FormSection>
    </>
  );
}

function CredentialFields(props: DeviceFieldsProps): ReactElement {
  const { form, onChange } = props;
  return (
    <>
      <div>
        <Segmented
          label="SNMP version"
          options={VERSIONS}
          value={form.version}
          onChange={(version) => onChange({ version })}
        />
      </div>
      {form.version !== '3' ? (
        <Field
          {...props}
          {...SECRET}
          name="community"
          label="Community"
          hint="Use a read-only community. It is stored encrypted and cannot be shown again."
        />
      ) : (
        <div className={COLUMNS}>
          <Field {...props} name="user" label="User" />
          <Field {...props} name="context" label="Context" placeholder="Usually empty" />
          <SelectField
            label="Authentication protocol"
            options={AUTHENTICATIONS}
            value={form.authProtocol}
            onChange={(authProtocol) => onChange({ authProtocol })}
          />
          <Field {...props} {...SECRET} name="authPassword" label="Authentication password" />
          <SelectField
            label="Privacy protocol"
            options={PRIVACIES}
            value={form.privacyProtocol}
            onChange={(privacyProtocol) => onChange({ privacyProtocol })}
          />
          {form.privacyProtocol !== 'none' && (
            <Field {...props} {...SECRET} name="privacyPassword" label="Privacy password" />
          )}
        </div>
      )}
    </>
  );
}

interface FieldProps
  extends DeviceFieldsProps,
    Omit<ComponentProps<typeof TextField>, 'form' | 'onChange'> {
  readonly name: Exclude<keyof DeviceForm, 'hasCredentials'>;
}

function Field({ form, errors, onChange, name, ...field }: FieldProps): ReactElement {
  return (
    <TextField
      name={name}
      autoComplete="off"
      autoCapitalize="none"
      spellCheck={false}
      value={form[name]}
      error={errors[name]}
      onChange={({ target }) => onChange({ [name]: target.value })}
      {...field}
    />
  );
}
