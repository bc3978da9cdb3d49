'use client';

import { useQuery } from '@tanstack/react-query';
import { X } from 'lucide-react';
import { NodePicker } from '@/app/_components/node-picker';
import { CheckField } from '@/app/_components/ui/check-field';
import { Chip } from '@/app/_components/ui/chip';
import { ChipSet } from '@/app/_components/ui/chip-set';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { cx } from '@/app/_lib/cx';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { MonitorForm, MonitorTextField } from './monitor-form';

export interface MonitorFieldsProps {
  readonly form: MonitorForm;
  readonly errors: Readonly<Record<string, string>>;
  readonly onChange: (change: Partial<MonitorForm>) => void;
}

interface FieldProps extends MonitorFieldsProps {
  readonly name: MonitorTextField;
  readonly label: string;
  readonly hint?: string;
  readonly placeholder?: string;
}

function Field({ form, errors, onChange, name, ...rest }: FieldProps) {
  return (
    <TextField
      {...rest}
      name={name}
      autoComplete="off"
      autoCapitalize="none"
      spellCheck={false}
      value={form[name]}
      error={errors[name]}
      onChange={({ target }) => onChange({ [name]: target.value })}
    />
  );
}

const TARGETS = {
  http: { label: 'URL', placeholder: 'https://shop.example/health' },
  tcp: { label: 'Host and port', placeholder: 'db.example:5432' },
  dns: { label: 'Domain name', placeholder: 'shop.example' },
  ping: { label: 'Host', placeholder: 'gateway.example' },
} as const;

const RECORDS = ['A', 'AAAA', 'CAA', 'CNAME', 'MX', 'NS', 'PTR', 'SRV', 'TXT'].map((value) => ({
  value,
  label: value,
}));
const COUNTS = ['1', '2', '3', '4', '5'].map((value) => ({ value, label: value }));
const OPTION_FIELDS = ['expect', 'contains', 'certificate_days', 'server', 'timeout', 'attempts'];
const COLUMNS = 'grid items-start gap-4 sm:grid-cols-2';

export function MonitorFields(props: MonitorFieldsProps) {
  const { form, errors, onChange } = props;
  if (form.type === 'heartbeat') return <HeartbeatFields {...props} />;
  return (
    <>
      <Field {...props} name="target" {...TARGETS[form.type]} />
      <div className={COLUMNS}>
        <Field {...props} name="title" label="Name" placeholder="Optional" />
        <Field {...props} name="interval" label="Interval" />
      </div>
      <div>
        <Disclosure summary="Options" open={OPTION_FIELDS.some((name) => name in errors)}>
          <div className={cx(COLUMNS, 'py-2')}>
            {form.type === 'http' && (
              <>
                <Field {...props} name="expect" label="Expected status" placeholder="200-399" />
                <Field {...props} name="contains" label="Response must contain" />
                <CheckField
                  label="Follow redirects"
                  checked={form.follow}
                  onChange={(follow) => onChange({ follow })}
                />
                <CheckField
                  label="Verify the certificate"
                  checked={form.verify}
                  onChange={(verify) => onChange({ verify })}
                />
                <Field
                  {...props}
                  name="certificate_days"
                  label="Certificate warning (days)"
                  hint="Warn this long before it expires. 0 turns it off."
                />
              </>
            )}
            {form.type === 'dns' && (
              <>
                <SelectField
                  label="Record type"
                  options={RECORDS}
                  value={form.record}
                  onChange={(record) => onChange({ record })}
                />
                <Field
                  {...props}
                  name="server"
                  label="DNS server"
                  placeholder="The node’s resolver"
                />
                <Field {...props} name="expect" label="Expected records" hint="Comma-separated." />
              </>
            )}
            <Field {...props} name="timeout" label="Timeout" />
            <Field {...props} name="attempts" label="Failures before alerting" />
          </div>
        </Disclosure>
        <ProbingNodes {...props} />
      </div>
    </>
  );
}

function ProbingNodes(props: MonitorFieldsProps) {
  const { form, errors, onChange } = props;
  const { nodes } = form;
  const count = nodes.length || Number(form.probes);
  const problem = errors.quorum ?? errors.probes;
  return (
    <Disclosure
      summary="Probing nodes"
      note={formatPlural(count, 'node')}
      open={'group' in errors || problem !== undefined}
    >
      <div className={cx(COLUMNS, 'py-2')}>
        <div className="flex flex-col gap-2">
          <NodePicker
            node={undefined}
            placeholder="Automatic, or add nodes"
            onPick={({ id }) => onChange({ nodes: [...new Set([...nodes, id])] })}
          />
          {nodes.length > 0 && (
            <ChipSet label="Selected nodes">
              {nodes.map((id) => (
                <Chip
                  key={id}
                  pressed
                  onPress={() => onChange({ nodes: nodes.filter((other) => other !== id) })}
                >
                  <NodeName id={id} />
                  <X aria-label=", remove" className="size-3.5" />
                </Chip>
              ))}
            </ChipSet>
          )}
        </div>
        {nodes.length === 0 && (
          <>
            <Field {...props} name="group" label="From group" placeholder="All nodes" />
            <SelectField
              label="Number of nodes"
              options={COUNTS}
              value={form.probes}
              onChange={(probes) => onChange({ probes })}
            />
          </>
        )}
        <SelectField
          label="Nodes that must agree"
          options={COUNTS}
          value={form.quorum}
          onChange={(quorum) => onChange({ quorum })}
          hint={
            problem === undefined ? (
              'The target is down if this many nodes report it down.'
            ) : (
              <span className="text-critical">{problem}</span>
            )
          }
        />
      </div>
    </Disclosure>
  );
}

function NodeName({ id }: { id: string }) {
  const { data } = useQuery(useTRPC().nodes.find.queryOptions({ nodeId: id }, { retry: false }));
  return <span className="max-w-40 truncate">{data?.name ?? id}</span>;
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
      </div>
    </>
  );
}
