'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { ChartLine } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { type FormEvent, useId, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { slugOf } from '@/common/base/slug';
import { dashboardNameError } from '@/common/metrics/dashboard-name';

interface AddToDashboardProps {
  readonly targets: readonly string[];
  readonly group: string;
}

/** Saves the query as a panel on a custom dashboard. */
export function AddToDashboard(props: AddToDashboardProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button variant="quiet" icon={ChartLine} onClick={() => setOpen(true)}>
        Add to a dashboard
      </Button>
      {isOpen && <AddDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

interface AddDialogProps extends AddToDashboardProps {
  readonly onClose: () => void;
}

function AddDialog({ targets, group, onClose }: AddDialogProps) {
  const trpc = useTRPC();
  const router = useRouter();
  const id = useId();
  const [typed, setTyped] = useState('');
  const [title, setTitle] = useState('');
  const { data } = useQuery(trpc.dashboards.list.queryOptions());
  const own = data?.dashboards.filter(({ pack }) => pack === null) ?? [];
  const nameOf = (text: string): string =>
    (own.find((one) => one.id === text) ?? own.find((one) => one.title === text.trim()))?.id ??
    slugOf(text);
  const name = nameOf(typed);
  const add = useMutation(
    trpc.dashboards.addPanel.mutationOptions({
      onSuccess: () => router.push(`/dashboards/${name}`),
    }),
  );

  function submit(event: FormEvent) {
    event.preventDefault();
    if (dashboardNameError(name) !== undefined || title.trim() === '') return;
    const panel = { title: title.trim(), help: '', unit: null, group, targets: [...targets] };
    add.mutate({ name, panel, title: typed.trim() });
  }

  return (
    <Dialog title="Add to a dashboard" onClose={onClose}>
      <DialogForm onSubmit={submit} noValidate does="Add" saving={add} onCancel={onClose}>
        <TextField
          label="Panel title"
          name="title"
          autoComplete="off"
          maxLength={120}
          value={title}
          validate={(text) => (text.trim() === '' ? 'Enter a title.' : undefined)}
          onChange={({ target }) => setTitle(target.value)}
        />
        <TextField
          label="Dashboard"
          name="name"
          list={id}
          autoComplete="off"
          maxLength={120}
          value={typed}
          validate={(text) => dashboardNameError(nameOf(text))}
          hint="An existing custom dashboard or the title of a new one."
          onChange={({ target }) => setTyped(target.value)}
        />
        <datalist id={id}>
          {own.map((dashboard) => (
            <option key={dashboard.id} value={dashboard.id} label={dashboard.title} />
          ))}
        </datalist>
      </DialogForm>
    </Dialog>
  );
}
