'use client';

import type { ReactElement } from 'react';
import { ParentField } from '@/app/_components/parents/parent-field';
import { CheckField } from '@/app/_components/ui/check-field';
import { SelectField } from '@/app/_components/ui/select-field';
import { formatPlural } from '@/common/base/format';
import { COLUMNS, Field, type MonitorFieldsProps, Section } from './form-parts';
import { AuthenticationFields, HttpSections } from './http-fields';
import { ProbingNodes } from './probing-node-fields';

const TARGETS = {
  http: { label: 'URL', placeholder: 'https://shop.example/health' },
  tcp: { label: 'Host and port', placeholder: 'db.example:5432' },
  tls: { label: 'Host and port', placeholder: 'mail.example:993' },
  dns: { label: 'Domain name', placeholder: 'shop.example' },
  ping: { label: 'Host', placeholder: 'gateway.example' },
} as const;

const RECORDS = ['A', 'AAAA', 'CAA', 'CNAME', 'MX', 'NS', 'PTR', 'SRV', 'TXT'].map((value) => ({
  value,
  label: value,
}));
const TAGS = { name: 'tags', label: 'Tags', placeholder: 'shop, production' } as const;

export function MonitorFields(props: MonitorFieldsProps): ReactElement {
  const { form, onChange } = props;
  const { type } = form;
  if (type === 'heartbeat') return <HeartbeatFields {...props} />;
  return (
    <>
      <Field {...props} name="target" {...TARGETS[type]} />
      <div className={COLUMNS}>
        <Field {...props} name="title" label="Name" placeholder="Optional" />
        <Field {...props} name="interval" label="Interval" />
        <Field {...props} {...TAGS} />
        {type === 'http' && <AuthenticationFields {...props} />}
        {type === 'tcp' && (
          <Field
            {...props}
            name="contains"
            label="Banner must contain"
            placeholder="Optional, such as SSH-2.0"
          />
        )}
        {type === 'tls' && (
          <Field {...props} name="servername" label="Server name (SNI)" placeholder="The host" />
        )}
        {type === 'dns' && (
          <>
            <SelectField
              label="Record type"
              options={RECORDS}
              value={form.record}
              onChange={(record) => onChange({ record })}
            />
            <Field {...props} name="server" label="DNS server" placeholder="The node’s resolver" />
            <Field {...props} name="expect" label="Expected records" hint="Comma-separated." />
          </>
        )}
      </div>
      <div>
        {type === 'http' && <HttpSections {...props} />}
        {(type === 'http' || type === 'tls') && (
          <Section summary="Certificate" note="Expiry, self-signed, private CA">
            <Field
              {...props}
              name="certificate_days"
              label="Certificate warning (days)"
              hint="Warn this long before it expires. 0 turns it off."
            />
            <Field
              {...props}
              name="ca"
              label="CA file"
              hint="Path of a PEM file on the probing node."
            />
            {type === 'http' && (
              <Field
                {...props}
                name="servername"
                label="Server name (SNI)"
                placeholder="The URL’s host"
                hint="The site to request from this address."
              />
            )}
            <CheckField
              label="Verify the certificate"
              checked={form.verify}
              onChange={(verify) => onChange({ verify })}
            />
          </Section>
        )}
        <Section summary="Timing" note="Timeout, retries, slow responses">
          <Field {...props} name="timeout" label="Timeout" hint="At most 60s." />
          <Field {...props} name="attempts" label="Failures before alerting" />
          <Field {...props} name="retry_interval" label="Time between retries" placeholder="5s" />
          <Field
            {...props}
            name="slow"
            label="Warn if slower than"
            placeholder="Optional, such as 800ms"
          />
        </Section>
        <ProbingNodes {...props} />
        <Parents {...props} />
      </div>
    </>
  );
}

function Parents({ form: { parents }, onChange }: MonitorFieldsProps): ReactElement {
  const note = parents.length === 0 ? 'None' : formatPlural(parents.length, 'parent');
  return (
    <Section summary="Parents" note={note}>
      <ParentField parents={parents} onChange={(next) => onChange({ parents: next })} />
    </Section>
  );
}

const OUTPUT_MODES = [
  { value: 'signals', label: 'Explicit signals only' },
  { value: 'guess', label: 'Also guess from wording' },
];

function JobOutput(props: MonitorFieldsProps): ReactElement {
  const { form, onChange } = props;
  const isGuessing = form.read_output === 'guess';
  const mode = isGuessing ? 'Guessed from wording' : 'Explicit signals';
  return (
    <Section summary="Job output" note={form.failure_pattern ? `${mode}, pattern` : mode}>
      <SelectField
        label="Read output"
        options={OUTPUT_MODES}
        value={form.read_output}
        onChange={(read_output) => onChange({ read_output })}
        hint={
          isGuessing
            ? 'A last line such as “Backup failed” is a failure. This can misread a successful run.'
            : 'An exit code, /fail and status=down always count.'
        }
      />
      <Field
        {...props}
        name="failure_pattern"
        label="Failure pattern"
        placeholder="Optional, such as ERROR|FATAL"
        hint="A case-sensitive regular expression. A matching line is a failure."
      />
    </Section>
  );
}

const TIMINGS = [
  { value: 'period', label: 'At an interval' },
  { value: 'schedule', label: 'On a cron schedule' },
] as const;

function HeartbeatFields(props: MonitorFieldsProps) {
  const { form, onChange } = props;
  return (
    <>
      <p className="text-ink-2">
        You get a URL for your job to request after each run. A missed request raises an alert.
      </p>
      <Field {...props} name="title" label="Name" placeholder="Nightly backup" />
      <div className={COLUMNS}>
        <SelectField
          label="The job runs"
          options={TIMINGS}
          value={form.timing}
          onChange={(timing) => onChange({ timing })}
        />
        {form.timing === 'period' ? (
          <Field {...props} name="period" label="Period" />
        ) : (
          <>
            <Field {...props} name="schedule" label="Cron expression" placeholder="30 3 * * *" />
            <Field {...props} name="timezone" label="Time zone" />
          </>
        )}
        <Field {...props} name="grace" label="Grace time" hint="Allow for the job’s run time." />
        <Field {...props} {...TAGS} />
      </div>
      {form.imported_token !== undefined && (
        <CheckField
          label="Also accept its URL from Uptime Kuma or Healthchecks"
          checked={form.keepsImported}
          onChange={(keepsImported) => onChange({ keepsImported })}
        />
      )}
      <div>
        <JobOutput {...props} />
        <Parents {...props} />
      </div>
    </>
  );
}
