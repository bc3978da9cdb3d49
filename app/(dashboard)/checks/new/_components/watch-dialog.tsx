'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { NodePicker } from '@/app/_components/node-picker';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import { formErrors } from '@/app/_lib/field-errors';
import { useTRPC } from '@/app/_lib/trpc';
import { slugOf } from '@/common/base/slug';
import type { Watch } from '@/common/monitoring/watch';
import { conditionOf, textsOf, WATCH_TITLES, type WatchKind, type WatchTexts } from './watch-form';

export interface WatchEdit {
  readonly kind: WatchKind;
  readonly saved?: { readonly name: string; readonly definition: Watch };
}

interface WatchDialogProps extends WatchEdit {
  readonly onSaved: (pending: string) => Promise<void>;
  readonly onClose: () => void;
}

const SEVERITIES = [
  { value: 'critical', label: 'Critical' },
  { value: 'warning', label: 'Warning' },
] as const;

const SCOPES = [
  { value: 'all', label: 'All nodes' },
  { value: 'group', label: 'A group' },
  { value: 'node', label: 'One node' },
] as const;

const COLUMNS = 'grid items-start gap-4 sm:grid-cols-2';

function scopeOf(watch: Watch | undefined): (typeof SCOPES)[number]['value'] {
  if (watch?.nodes.length) return 'node';
  return watch?.if_group ? 'group' : 'all';
}

export function WatchDialog({ kind, saved, onSaved, onClose }: WatchDialogProps) {
  const trpc = useTRPC();
  const before = saved?.definition;
  const [texts, setTexts] = useState(() => textsOf(before));
  const [severity, setSeverity] = useState(before?.severity ?? 'critical');
  const [ignoreCase, setIgnoreCase] = useState(before?.log?.ignore_case ?? false);
  const [allowsTruncation, setAllowsTruncation] = useState(before?.log?.allow_truncation === true);
  const [scope, setScope] = useState(scopeOf(before));
  const [nodes, setNodes] = useState(before?.nodes ?? []);
  const node = useQuery(
    trpc.nodes.find.queryOptions(
      { nodeId: nodes[0] ?? '' },
      { enabled: nodes.length === 1, retry: false },
    ),
  );
  const save = useMutation(
    trpc.packs.saveWatch.mutationOptions({ onSuccess: ({ pending }) => onSaved(pending) }),
  );
  const errors = formErrors(save.error, [...Object.keys(texts), 'running']);
  const field = (name: keyof WatchTexts) => ({
    name,
    autoComplete: 'off',
    spellCheck: false,
    value: texts[name],
    error: errors.fields[name],
    onChange: ({ target }: { target: { value: string } }) =>
      setTexts({ ...texts, [name]: target.value }),
  });
  const lacksTarget = scope !== 'all' && nodes.length === 0 && texts.if_group.trim() === '';

  function submit(event: FormEvent): void {
    event.preventDefault();
    const definition = {
      ...conditionOf(kind, texts, { ignoreCase, allowsTruncation }),
      severity,
      nodes,
      if_group: texts.if_group,
    };
    const name = saved?.name ?? slugOf(definition.summary).replace(/^(?![a-z])/, 'c');
    save.mutate({ name, definition, isNew: saved === undefined });
  }

  return (
    <Dialog title={WATCH_TITLES[kind]} onClose={onClose} className="sm:max-w-2xl">
      <DialogForm
        onSubmit={submit}
        onChange={() => save.reset()}
        noValidate
        does="Save"
        saving={{ isPending: save.isPending, error: errors.rest }}
        disabled={lacksTarget}
        note={lacksTarget ? `Choose a ${scope}.` : undefined}
        onCancel={onClose}
      >
        {kind === 'running' ? (
          <div className={COLUMNS}>
            <TextArea
              label="Systemd units"
              rows={2}
              hint="One per line, such as cron or backup.timer."
              {...field('units')}
              error={errors.fields.units ?? errors.fields.running}
            />
            <TextArea
              label="Containers"
              rows={2}
              hint="Container names, one per line."
              {...field('containers')}
            />
            <TextArea
              label="Processes"
              rows={2}
              hint="Exact program names, such as gunicorn."
              {...field('processes')}
            />
            <TextArea
              label="Command lines"
              rows={2}
              hint="Part of a command line, such as shop.jar."
              {...field('commands')}
            />
            <TextField label="Alert when down for" {...field('for')} />
          </div>
        ) : (
          <>
            <TextField
              label="File or systemd unit"
              placeholder="/var/log/shop.log"
              hint="A file name may contain *. For a container, enter container:NAME. The host must allow reading it: opsbro agent allow logs."
              {...field('source')}
            />
            <CheckField
              label="Allow truncation: the file is overwritten on purpose"
              checked={allowsTruncation}
              onChange={setAllowsTruncation}
            />
            <div className={COLUMNS}>
              <div className="flex flex-col gap-3">
                <TextField
                  label="Pattern"
                  placeholder="ERROR|FATAL"
                  hint="A regular expression in RE2 syntax."
                  {...field('pattern')}
                />
                <CheckField label="Ignore case" checked={ignoreCase} onChange={setIgnoreCase} />
              </div>
              <TextArea
                label="Exclusions"
                rows={2}
                hint="One pattern per line."
                {...field('exclude')}
              />
              <TextField label="Minimum matching lines" inputMode="numeric" {...field('count')} />
              <TextField label="Within" {...field('window')} />
            </div>
          </>
        )}
        <div className={COLUMNS}>
          <TextField label="Name" placeholder="Optional" {...field('summary')} />
          <SelectField
            label="Severity"
            options={SEVERITIES}
            value={severity}
            onChange={setSeverity}
          />
          <SelectField
            label="Apply to"
            options={SCOPES}
            value={scope}
            onChange={(next) => {
              setScope(next);
              setNodes([]);
              setTexts({ ...texts, if_group: '' });
            }}
          />
          {(scope === 'group' || texts.if_group !== '') && (
            <GroupSetField
              label="Group"
              name="if_group"
              placeholder="web & !staging"
              value={texts.if_group}
              error={errors.fields.if_group}
              onChange={(group) => setTexts({ ...texts, if_group: group })}
            />
          )}
          {scope === 'node' && (
            <NodePicker
              agentsOnly
              node={node.data}
              placeholder={nodes.join(', ') || 'Select a node'}
              onPick={({ id }) => setNodes([id])}
            />
          )}
        </div>
      </DialogForm>
    </Dialog>
  );
}
