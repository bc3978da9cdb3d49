'use client';

import { useMutation } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { parseAsBoolean, useQueryState } from 'nuqs';
import type { FormEvent } from 'react';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { slugOf } from '@/common/base/slug';
import { dashboardNameError } from '@/common/metrics/dashboard-name';

/** Creates an empty dashboard and opens it in the editor. */
export function NewDashboard({ usedNames }: { usedNames: readonly string[] }) {
  const router = useRouter();
  const [isOpen, setOpen] = useQueryState('new', parseAsBoolean.withDefault(false));
  const [title, setTitle] = useState('');
  const save = useMutation(
    useTRPC().dashboards.save.mutationOptions({
      onSuccess: (_, { name }) => router.push(`/dashboards/${name}?edit=true`),
    }),
  );
  const name = slugOf(title) || 'dashboard';
  const error = usedNames.includes(name)
    ? `A dashboard named ${name} already exists.`
    : dashboardNameError(name);
  const close = () => void setOpen(null);

  function submit(event: FormEvent): void {
    event.preventDefault();
    save.mutate({ name, text: `title: ${JSON.stringify(title.trim())}\npanels: []\n` });
  }

  return (
    <>
      <Button icon={Plus} onClick={() => void setOpen(true)}>
        New dashboard
      </Button>
      {isOpen && (
        <Dialog title="New dashboard" onClose={close}>
          <DialogForm
            onSubmit={submit}
            does="Create"
            saving={save}
            disabled={title.trim() === '' || error !== undefined}
            onCancel={close}
          >
            <TextField
              label="Title"
              name="title"
              autoComplete="off"
              maxLength={120}
              value={title}
              error={title === '' ? undefined : error}
              onChange={({ target }) => setTitle(target.value)}
            />
          </DialogForm>
        </Dialog>
      )}
    </>
  );
}
