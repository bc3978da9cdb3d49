'use client';

import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import type { FormEvent } from 'react';
import { useState } from 'react';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import type { StatusPageSettings } from '@/common/monitoring/status-page';
import { ComponentPicker } from './component-picker';

interface StatusPageDialogProps {
  readonly first: StatusPageSettings;
  readonly onClose: () => void;
}

export function StatusPageDialog({ first, onClose }: StatusPageDialogProps) {
  const trpc = useTRPC();
  const router = useRouter();
  const [settings, setSettings] = useState(first);
  const save = useMutation(
    trpc.statusPage.save.mutationOptions({
      onSuccess() {
        onClose();
        router.refresh();
      },
    }),
  );

  function submit(event: FormEvent): void {
    event.preventDefault();
    save.mutate(settings);
  }

  return (
    <Dialog title="Public status page" onClose={onClose}>
      <DialogForm onSubmit={submit} does="Save" saving={save} onCancel={onClose}>
        <CheckField
          label="Publish at /status"
          hint="Anyone who can reach this server sees the selected names with their uptime, outages and maintenance times, and the incidents that you post."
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
        <ComponentPicker
          chosen={settings.components}
          onChange={(components) => setSettings({ ...settings, components })}
        />
      </DialogForm>
    </Dialog>
  );
}
