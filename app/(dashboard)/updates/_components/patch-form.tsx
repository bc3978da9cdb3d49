'use client';

import { useMutation } from '@tanstack/react-query';
import { useSearchParams } from 'next/navigation';
import { type ComponentProps, type FormEvent, type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckField } from '@/app/_components/ui/check-field';
import { FormError } from '@/app/_components/ui/form-error';
import { FormSection } from '@/app/_components/ui/form-section';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { zoneName } from '@/app/_lib/local-time';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPCClient } from '@/app/_lib/trpc';
import type { PatchPlan } from '@/common/patching/patch-run';
import { REPEATS } from '../../alerts/_components/silence-form';
import { BuildField } from './build-field';
import { DEFAULT_FIELDS, KINDS, type PatchErrors, type PatchFields, planOf } from './patch-fields';
import { RunPreview } from './run-preview';

const REBOOTS = [
  { value: 'if-needed', label: 'If an update needs it' },
  { value: 'always', label: 'Always' },
  { value: 'never', label: 'Never' },
] as const;

const RESTARTS = [
  { value: 'if-needed', label: 'If they use replaced files' },
  { value: 'never', label: 'Never' },
] as const;

const ADVANCED = [
  'canary',
  'parallel',
  'drain',
  'hold',
  'timeout',
  'installTimeout',
  'ignore',
] as const;

type TextName = {
  [Name in keyof PatchFields]: string extends PatchFields[Name] ? Name : never;
}[keyof PatchFields];

type FieldProps = (name: TextName, label: string) => ComponentProps<typeof TextField>;

export function PatchForm(): ReactElement {
  const api = useTRPCClient();
  const query = useSearchParams();
  const [fields, setFields] = useState<PatchFields>({
    ...DEFAULT_FIELDS,
    targets: query.get('targets') ?? DEFAULT_FIELDS.targets,
    kind: KINDS.find(({ value }) => value === query.get('kind'))?.value ?? DEFAULT_FIELDS.kind,
  });
  const [errors, setErrors] = useState<PatchErrors>({});
  const preview = useMutation({ mutationFn: (plan: PatchPlan) => api.patches.preview.query(plan) });

  function set(change: Partial<PatchFields>): void {
    setFields((before) => ({ ...before, ...change }));
    setErrors({});
    preview.reset();
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    const { plan, errors: found } = planOf(fields, shownNowMs());
    setErrors(found);
    if (plan !== undefined) preview.mutate(plan);
  }

  const field: FieldProps = (name, label) => ({
    name,
    label,
    value: fields[name],
    error: errors[name],
    autoComplete: 'off',
    spellCheck: false,
    onChange: ({ target }) => set({ [name]: target.value }),
  });

  return (
    <>
      <Card title="Plan">
        <form onSubmit={submit} noValidate className="flex flex-col gap-4">
          <div className="grid gap-4 sm:grid-cols-2 xl:grid-cols-4">
            <TextField
              {...field('targets', 'Targets')}
              hint="web & !db, role::shop.web, node::db-1, or *"
            />
            <SelectField
              label="Install"
              options={KINDS}
              value={fields.kind}
              onChange={(kind) => set({ kind })}
            />
            {fields.kind === 'agent' ? (
              <BuildField
                value={fields.version}
                error={errors.version}
                onChange={(version) => set({ version })}
              />
            ) : (
              <PolicyFields fields={fields} onChange={set} />
            )}
          </div>
          {fields.kind === 'packages' && (
            <TextField
              {...field('packages', 'Packages')}
              placeholder="openssl nginx"
              hint="Only installed packages are updated."
            />
          )}
          <CheckField
            label="Run in a maintenance window instead of now"
            checked={fields.hasWindow}
            onChange={(hasWindow) => set({ hasWindow, timeZone: zoneName() })}
          />
          {fields.hasWindow && (
            <div className="grid gap-4 sm:grid-cols-4">
              <TextField
                {...field('starts', 'First start')}
                type="datetime-local"
                hint="Default: now."
              />
              <TextField {...field('timeZone', 'Time zone')} />
              <TextField
                {...field('duration', 'Duration')}
                hint="No host starts after the window."
              />
              <SelectField
                label="Repeat"
                options={REPEATS}
                value={fields.repeat}
                onChange={(repeat) => set({ repeat })}
              />
              {fields.repeat === 'rule' ? (
                <TextField
                  {...field('rule', 'Recurrence rule')}
                  placeholder="FREQ=MONTHLY;BYDAY=2TU"
                />
              ) : (
                <FormError>{errors.rule}</FormError>
              )}
            </div>
          )}
          <FormSection
            summary="Order and timing"
            hasError={ADVANCED.some((name) => name in errors)}
          >
            <AdvancedFields field={field} isAgent={fields.kind === 'agent'} />
          </FormSection>
          <FormError>{preview.error?.message}</FormError>
          <Button
            type="submit"
            variant={preview.data ? 'secondary' : 'primary'}
            className="self-start"
            busy={preview.isPending}
          >
            Preview
          </Button>
        </form>
      </Card>
      {preview.data && <RunPreview plan={preview.variables} preview={preview.data} />}
    </>
  );
}

function PolicyFields({
  fields,
  onChange,
}: {
  fields: PatchFields;
  onChange: (change: Partial<PatchFields>) => void;
}): ReactElement {
  return (
    <>
      <SelectField
        label="Reboot"
        options={REBOOTS}
        value={fields.reboot}
        onChange={(reboot) => onChange({ reboot })}
      />
      <SelectField
        label="Restart services"
        options={RESTARTS}
        value={fields.restart}
        onChange={(restart) => onChange({ restart })}
      />
    </>
  );
}

function AdvancedFields({ field, isAgent }: { field: FieldProps; isAgent: boolean }): ReactElement {
  return (
    <div className="grid gap-4 pt-2 sm:grid-cols-3">
      <TextField {...field('canary', 'Canary')} hint="Default: the first host with updates." />
      <TextField
        {...field('parallel', 'Hosts at a time')}
        inputMode="numeric"
        hint="After the canary. Never two of one service."
      />
      {!isAgent && (
        <TextField {...field('drain', 'Drain time')} hint="For open connections and DNS caches." />
      )}
      <TextField {...field('hold', 'Healthy period')} hint="Before a host returns to service." />
      <TextField
        {...field('timeout', 'Timeout')}
        hint="For a reboot, for health, and for each other wait."
      />
      <TextField
        {...field('installTimeout', 'Installation timeout')}
        hint="Stops the run, not the package manager."
      />
      <TextField
        {...field('ignore', 'Do not wait for')}
        hint="Checks, services or generators, such as linux.cpu."
      />
    </div>
  );
}
