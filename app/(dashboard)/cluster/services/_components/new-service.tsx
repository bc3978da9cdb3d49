'use client';
import { useMutation } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import {
  type ChangeEvent,
  type ComponentProps,
  type FormEvent,
  type ReactElement,
  useState,
} from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { Button } from '@/app/_components/ui/button';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { formErrors } from '@/app/_lib/field-errors';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';

const EMPTY = { name: '', summary: '', group: '', port: '', check: '' };
const PROBES = [
  { value: 'none', label: 'Do not probe' },
  { value: 'http', label: 'HTTP: HEAD /' },
  { value: 'https', label: 'HTTPS: HEAD /' },
  { value: 'tcp', label: 'TCP: only connect' },
] as const;

export function NewService(): ReactElement | null {
  const [isOpen, setIsOpen] = useState(false);
  const [notice, setNotice] = useState('');
  if (!useMayEdit()) return null;
  return (
    <>
      <span role="status" className="text-small text-ink-2">
        {notice}
      </span>
      <Button variant="primary" icon={Plus} onClick={() => setIsOpen(true)}>
        New service
      </Button>
      {isOpen && (
        <NewServiceDialog
          onClose={() => setIsOpen(false)}
          onSaved={(text) => {
            setNotice(text);
            setIsOpen(false);
          }}
        />
      )}
    </>
  );
}

interface NewServiceDialogProps {
  readonly onSaved: (notice: string) => void;
  readonly onClose: () => void;
}

function NewServiceDialog({ onSaved, onClose }: NewServiceDialogProps): ReactElement {
  const [texts, setTexts] = useState(EMPTY);
  const [alerts, setAlerts] = useState(true);
  const [probe, setProbe] = useState<(typeof PROBES)[number]['value']>('none');
  const save = useMutation(
    useTRPC().packs.createService.mutationOptions({
      onSuccess: ({ pending, warnings = [] }, { name }) =>
        onSaved([pending || `Saved. ${name} appears once a node has it.`, ...warnings].join(' ')),
    }),
  );
  const errors = formErrors(save.error, Object.keys(texts));
  const field = (name: keyof typeof EMPTY): Omit<ComponentProps<typeof TextField>, 'label'> => ({
    name,
    autoComplete: 'off',
    spellCheck: false,
    value: texts[name],
    error: errors.fields[name],
    onChange: ({ target }: ChangeEvent<HTMLInputElement>) =>
      setTexts({ ...texts, [name]: target.value }),
  });
  const port = Number(texts.port);
  const isPort = Number.isInteger(port) && port >= 1 && port <= 65_535;
  const isComplete = texts.name.trim() !== '' && isPort;

  function submit(event: FormEvent): void {
    event.preventDefault();
    const trimmed = { name: texts.name.trim(), check: texts.check.trim() };
    save.mutate({ ...texts, ...trimmed, port, alerts, ...(probe !== 'none' && { probe }) });
  }

  return (
    <Dialog title="New service" onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        onChange={() => save.reset()}
        noValidate
        does="Create"
        saving={{ isPending: save.isPending, error: errors.rest }}
        disabled={!isComplete}
        note={isComplete ? undefined : 'Enter a name, and a port from 1 to 65535.'}
        onCancel={onClose}
      >
        <RolloutNotice subject="A new service" />
        <TextField
          label="Name"
          placeholder="shop"
          hint={`Its DNS name is ${texts.name.trim() || 'NAME'}.service.opsbro.`}
          {...field('name')}
        />
        <TextField label="Port" inputMode="numeric" placeholder="8080" {...field('port')} />
        <SelectField
          label="Probe from other nodes"
          options={PROBES}
          value={probe}
          onChange={setProbe}
          hint="Alerts when it stops responding as usual. Do not probe SSH or MySQL with these, because they block the node."
        />
        <GroupSetField
          label="Nodes"
          name="group"
          placeholder="web"
          hint="A group or a group expression. Empty means all nodes."
          value={texts.group}
          error={errors.fields.group}
          onChange={(group) => setTexts({ ...texts, group })}
        />
        <TextField
          label="Health check (optional)"
          placeholder="nginx.answers"
          hint="Without a check, a node serves while something listens on the port."
          {...field('check')}
        />
        {texts.check.trim() === '' && (
          <CheckField
            label="Alert while it is not listening on a node"
            checked={alerts}
            onChange={setAlerts}
          />
        )}
        <TextField label="Description (optional)" {...field('summary')} />
      </DialogForm>
    </Dialog>
  );
}
