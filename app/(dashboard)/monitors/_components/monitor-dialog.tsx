'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Play } from 'lucide-react';
import { useRouter } from 'next/navigation';
import type { FormEvent } from 'react';
import { useState } from 'react';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Button } from '@/app/_components/ui/button';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { Segmented } from '@/app/_components/ui/segmented';
import { WarningList } from '@/app/_components/ui/warning-list';
import { formErrors } from '@/app/_lib/field-errors';
import { useTRPC } from '@/app/_lib/trpc';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import { suggestedName } from '@/common/monitoring/monitor-label';
import type { MonitorDetail } from '@/common/monitoring/monitor-view';
import { MONITOR_TYPES, type MonitorType } from '@/common/monitoring/probe-types';
import { MonitorFields } from './monitor-fields';
import type { MonitorForm } from './monitor-form';
import { activeFields, definitionOf, enteredSecrets, monitorForm, titleOf } from './monitor-form';
import { ProbeResults } from './monitor-status';

interface MonitorDialogProps {
  readonly type: MonitorType;
  /** Absent when creating a monitor. */
  readonly monitor?: MonitorDetail;
  /** The initial values of a clone. */
  readonly copy?: MonitorDefinition;
  readonly onClose: () => void;
}

export function MonitorDialog({ type, monitor, copy, onClose }: MonitorDialogProps) {
  const { monitors, parents } = useTRPC();
  const cache = useQueryClient();
  const router = useRouter();
  const [form, setForm] = useState(() => initialForm(type, monitor?.definition, copy));
  const test = useMutation(monitors.test.mutationOptions());
  const save = useMutation(
    monitors.save.mutationOptions({
      async onSuccess({ pending }, { name }) {
        if (pending !== '') return;
        await cache.invalidateQueries(monitors.pathFilter());
        await cache.invalidateQueries(parents.pathFilter());
        if (monitor === undefined) router.push(`/monitors/${name}`);
        else onClose();
      },
    }),
  );
  const definition = definitionOf({ ...form, title: form.title.trim() || (monitor?.name ?? '') });
  const errors = formErrors(save.error ?? test.error, activeFields(form));
  const secrets = enteredSecrets(form);

  function change(fields: Partial<MonitorForm>): void {
    setForm({ ...form, ...fields });
    test.reset();
    save.reset();
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    save.mutate({
      name: monitor?.name ?? suggestedName({ ...form, title: titleOf(form) }),
      secrets,
      definition,
      replace: monitor !== undefined,
    });
  }

  return (
    <Dialog
      title={monitor === undefined ? 'Add monitor' : `Edit ${monitor.title}`}
      onClose={onClose}
      className="sm:max-w-xl"
    >
      <DialogForm
        onSubmit={submit}
        noValidate
        does="Save"
        saving={{ isPending: save.isPending, error: errors.rest }}
        disabled={save.isSuccess}
        onCancel={onClose}
      >
        {monitor === undefined && (
          <div className="overflow-x-auto">
            <Segmented
              label="Type"
              options={MONITOR_TYPES}
              value={form.type}
              onChange={(next) => change({ type: next, expect: '', contains: '' })}
            />
          </div>
        )}
        <MonitorFields
          form={form}
          errors={errors.fields}
          storedSecrets={monitor?.storedSecrets ?? []}
          onChange={change}
        />
        {form.type !== 'heartbeat' && (
          <div className="flex flex-col items-start gap-2">
            <Button
              icon={Play}
              busy={test.isPending}
              onClick={() => test.mutate({ definition, secrets, name: monitor?.name })}
            >
              Test now
            </Button>
            <div role="status" className="w-full">
              {test.data !== undefined && <ProbeResults result={test.data} />}
              <WarningList warnings={test.data?.warnings ?? []} />
            </div>
          </div>
        )}
        <PendingNotice pending={save.data?.pending} />
      </DialogForm>
    </Dialog>
  );
}

function initialForm(
  type: MonitorType,
  saved: MonitorDefinition | null | undefined,
  copy: MonitorDefinition | undefined,
): MonitorForm {
  if (copy === undefined) return monitorForm(type, saved);
  // A former URL belongs to one monitor.
  const { imported_token: _, ...form } = monitorForm(type, copy);
  return form;
}
