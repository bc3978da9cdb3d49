'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import type { FormEvent } from 'react';
import { useState } from 'react';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { Input } from '@/app/_components/ui/input';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import type { MonitorRow } from '@/common/monitoring/monitor-view';
import type { StatusPageSettings } from '@/common/monitoring/status-page';

type Component = StatusPageSettings['components'][number];

interface StatusPageDialogProps {
  readonly first: StatusPageSettings;
  readonly monitors: readonly MonitorRow[];
  readonly onClose: () => void;
}

const keyOf = ({ kind, id }: Component): string => `${kind} ${id}`;

export function StatusPageDialog({ first, monitors, onClose }: StatusPageDialogProps) {
  const trpc = useTRPC();
  const router = useRouter();
  const [settings, setSettings] = useState(first);
  const { components } = settings;
  const roles = useQuery(trpc.roles.list.queryOptions()).data ?? [];
  const save = useMutation(
    trpc.statusPage.save.mutationOptions({
      onSuccess() {
        onClose();
        router.refresh();
      },
    }),
  );
  const offers: Component[] = [
    ...monitors.map(({ name, title }) => ({ kind: 'monitor', id: name, label: title }) as const),
    ...roles.map(
      ({ id, summary }) => ({ kind: 'role', id, label: summary.slice(0, 120) || id }) as const,
    ),
    ...first.components,
  ];
  const choices = [...new Map(offers.map((offer) => [keyOf(offer), offer])).values()];
  const nameOf = ({ kind, id }: Component): string =>
    kind === 'role'
      ? `Role ${id}`
      : (monitors.find(({ name }) => name === id)?.title ?? `${id} (removed)`);
  const setComponents = (next: Component[]) => setSettings({ ...settings, components: next });

  function submit(event: FormEvent): void {
    event.preventDefault();
    save.mutate(settings);
  }

  return (
    <Dialog title="Public status page" onClose={onClose}>
      <DialogForm onSubmit={submit} does="Save" saving={save} onCancel={onClose}>
        <CheckField
          label="Publish at /status"
          hint="Anyone who can reach this server sees the selected names with their uptime, outages and maintenance times."
          checked={settings.isEnabled}
          onChange={(isEnabled) => setSettings({ ...settings, isEnabled })}
        />
        <TextField
          label="Page title"
          name="title"
          required
          maxLength={120}
          value={settings.title}
          onChange={({ target }) => setSettings({ ...settings, title: target.value })}
        />
        <fieldset className="flex min-w-0 flex-col gap-2">
          <legend className="mb-2 font-medium">Monitors and roles</legend>
          {choices.length === 0 && <p className="text-ink-2">Add a monitor first.</p>}
          {choices.map((choice) => {
            const chosen = components.find((one) => keyOf(one) === keyOf(choice));
            return (
              <div
                key={keyOf(choice)}
                className="grid items-start gap-x-3 [overflow-wrap:anywhere] sm:grid-cols-2"
              >
                <CheckField
                  label={nameOf(choice)}
                  checked={chosen !== undefined}
                  onChange={(isOn) =>
                    setComponents(
                      isOn ? [...components, choice] : components.filter((one) => one !== chosen),
                    )
                  }
                />
                {chosen !== undefined && (
                  <Input
                    aria-label={`Public name of ${nameOf(choice)}`}
                    placeholder="Public name"
                    required
                    maxLength={120}
                    value={chosen.label}
                    onChange={({ target }) =>
                      setComponents(
                        components.map((one) =>
                          one === chosen ? { ...one, label: target.value } : one,
                        ),
                      )
                    }
                  />
                )}
              </div>
            );
          })}
        </fieldset>
      </DialogForm>
    </Dialog>
  );
}
