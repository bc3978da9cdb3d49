'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Play } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { type FormEvent, type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { StatusIcon } from '@/app/_components/ui/status';
import { formErrors } from '@/app/_lib/field-errors';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { DeviceRow, PollAttempt } from '@/common/monitoring/devices/device';
import { DeviceFields } from './device-fields';
import { type DeviceForm, deviceForm, deviceInput } from './device-form';

interface DeviceDialogProps {
  /** Absent when adding a device. */
  readonly device?: DeviceRow;
  readonly onClose: () => void;
}

export function DeviceDialog({ device, onClose }: DeviceDialogProps): ReactElement {
  const { devices } = useTRPC();
  const cache = useQueryClient();
  const router = useRouter();
  const [form, setForm] = useState(() => deviceForm(device));
  const test = useMutation(
    devices.test.mutationOptions({
      onSuccess(result) {
        if (result.outcome === 'ok' && device === undefined)
          setForm((now) => ({ ...now, name: now.name || result.reading.name }));
      },
    }),
  );
  const save = useMutation(
    devices.save.mutationOptions({
      async onSuccess({ nodeId }) {
        await cache.invalidateQueries(devices.pathFilter());
        if (device === undefined) router.push(`/nodes/${nodeId}`);
        else onClose();
      },
    }),
  );
  const input = deviceInput(form, device?.nodeId);
  const errors = formErrors(save.error ?? test.error, Object.keys(form));

  function change(fields: Partial<DeviceForm>): void {
    setForm({ ...form, ...fields });
    if (!('name' in fields)) test.reset();
    save.reset();
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    save.mutate({ ...input, name: form.name });
  }

  return (
    <Dialog
      title={device === undefined ? 'Add device' : `SNMP settings of ${device.name}`}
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
        <DeviceFields isNew={!device} form={form} errors={errors.fields} onChange={change} />
        <div className="flex flex-col items-start gap-2">
          <Button
            icon={Play}
            busy={test.isPending}
            onClick={() => {
              save.reset();
              test.mutate(input);
            }}
          >
            Test
          </Button>
          <div role="status">{test.data !== undefined && <TestResult result={test.data} />}</div>
        </div>
      </DialogForm>
    </Dialog>
  );
}

function TestResult({ result }: { readonly result: PollAttempt }): ReactElement {
  const isOk = result.outcome === 'ok';
  return (
    <div className="flex items-start gap-2 [overflow-wrap:anywhere]">
      <StatusIcon kind={isOk ? 'ok' : 'critical'} className="mt-0.5" />
      <div>
        <p>
          {isOk
            ? `${result.reading.name || 'The device'} responds, with ${formatPlural(result.reading.ports.length, 'port')}.`
            : result.error}
        </p>
        {isOk && <p className="text-small text-ink-3">{result.reading.description}</p>}
        {isOk &&
          result.reading.failures?.map(({ id, error }) => (
            <p key={id} className="text-small text-stale">
              Cannot read {id} completely. {error}
            </p>
          ))}
        {result.polledBy !== '' && (
          <p className="text-small text-ink-3">Polled by {result.polledBy}</p>
        )}
      </div>
    </div>
  );
}
