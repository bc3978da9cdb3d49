'use client';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import type { FormEvent } from 'react';
import { useState } from 'react';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { cx } from '@/app/_lib/cx';
import { formErrors } from '@/app/_lib/field-errors';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type { ThresholdScope, Thresholds } from '@/common/monitoring/threshold';
import { hasThresholds } from './has-thresholds';
import { findLevel, isBroader } from './match-level';
import { choiceOf, ScopeFields, scopeOf } from './scope-fields';
import { ThresholdBacktest } from './threshold-backtest';
import { ThresholdLevels, thresholdLabel } from './threshold-levels';

interface ThresholdDialogProps {
  readonly check: string;
  readonly nodeId?: string | undefined;
  readonly mount?: string | undefined;
  readonly onClose: () => void;
}

export function ThresholdDialog({ check, nodeId, mount = '', onClose }: ThresholdDialogProps) {
  const input = { check, mount, ...(nodeId !== undefined && { nodeId }) };
  const { data, error, refetch } = useQuery(
    useTRPC().checks.thresholds.queryOptions(input, { retry: false, staleTime: 0 }),
  );
  const first = { zone: '', group: '', nodeId: nodeId ?? '', mount };
  const title = data && !hasThresholds(data) ? `Configure ${check}` : `Thresholds of ${check}`;
  return (
    <Dialog title={title} onClose={onClose} className="sm:max-w-4xl">
      {data === undefined ? (
        <p className={cx('p-4', error === null ? 'text-ink-2' : 'text-critical')}>
          {error?.message ?? 'Loading…'}
        </p>
      ) : (
        <ThresholdForm
          check={check}
          thresholds={data}
          first={first}
          reload={async () => (await refetch({ cancelRefetch: false })).data}
          onClose={onClose}
        />
      )}
    </Dialog>
  );
}

const STATES = [
  { value: 'null', label: 'Inherit' },
  { value: 'true', label: 'Enabled' },
  { value: 'false', label: 'Disabled' },
] as const;

/** By name, but each warning threshold comes before its critical one. */
function warningFirst(one: { readonly name: string }, other: { readonly name: string }): number {
  const keyOf = (name: string): string => name.replace('warning', '1').replace('critical', '2');
  return keyOf(one.name).localeCompare(keyOf(other.name));
}

interface ThresholdFormProps {
  readonly check: string;
  readonly thresholds: Thresholds;
  readonly first: ThresholdScope;
  readonly reload: () => Promise<Thresholds | undefined>;
  readonly onClose: () => void;
}

function ThresholdForm({ check, thresholds, first, reload, onClose }: ThresholdFormProps) {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const mayEdit = useMayEdit();
  const { fields, levels } = thresholds;
  const [choice, setChoice] = useState(choiceOf(first));
  const [typed, setTyped] = useState<Readonly<Record<string, string>>>({});
  const [state, setState] = useState<(typeof STATES)[number]['value']>();
  const save = useMutation(
    trpc.packs.setThresholds.mutationOptions({
      async onSuccess({ pending }) {
        const [, saved] = await Promise.all([
          cache.invalidateQueries(trpc.checks.thresholds.pathFilter()),
          reload(),
        ]);
        // Stay open to show a conflict between groups that this change created or decided.
        const hasNewWarning = saved?.conflicts?.some(
          (text) => !thresholds.conflicts?.includes(text),
        );
        if (pending === '' && !hasNewWarning) onClose();
      },
    }),
  );
  const { scope, isComplete } = scopeOf(choice);
  const { nodeId } = scope;
  const node = useQuery(
    trpc.nodes.find.queryOptions({ nodeId }, { enabled: nodeId !== '', retry: false }),
  );
  const nodeName = node.data?.name;
  const level = isComplete ? findLevel(levels, scope, nodeName) : undefined;
  const textOf = (name: string) => typed[name] ?? String(level?.values[name] ?? '');
  const filled = fields.filter(({ name }) => textOf(name).trim() !== '');
  const values = Object.fromEntries(
    filled.map(({ name }) => [name, Number(textOf(name).replace(',', '.').replace(/%$/, ''))]),
  );
  const isValid = Object.values(values).every(Number.isFinite);
  const shownState = state ?? (`${level?.enabled ?? null}` as const);
  const errors = formErrors(
    save.error,
    fields.map(({ name }) => name),
  );
  const inherited = (name: string) =>
    levels.findLast(
      (one) =>
        one !== level && one.applies && name in one.values && isBroader(one, scope, nodeName),
    )?.values[name];

  const editorNote = save.isSuccess ? 'Your change was saved.' : 'Saved as a new pack revision.';

  function edit(next: ThresholdScope): void {
    setChoice(choiceOf(next));
    setTyped({});
    setState(undefined);
    save.reset();
  }

  function submit(event: FormEvent): void {
    event.preventDefault();
    save.mutate({
      check,
      // The server replaces only an entry with the same spelling.
      scope: level?.scope ?? scope,
      values,
      enabled: shownState === 'null' ? null : shownState === 'true',
    });
  }

  return (
    <DialogForm
      onSubmit={submit}
      noValidate
      does="Save"
      saving={{ isPending: save.isPending, error: errors.rest }}
      disabled={!mayEdit || !isComplete || !isValid || node.isLoading}
      note={mayEdit ? editorNote : 'Saving needs the operator role.'}
      onCancel={onClose}
    >
      <div className="grid items-start gap-6 md:grid-cols-2">
        <div className="flex min-w-0 flex-col gap-4">
          <ScopeFields choice={choice} thresholds={thresholds} onChange={setChoice} />
          <div className="grid items-start gap-4 sm:grid-cols-2">
            {fields.toSorted(warningFirst).map(({ name, help, unit }) => (
              <TextField
                key={name}
                label={thresholdLabel(name, fields)}
                name={name}
                inputMode="decimal"
                autoComplete="off"
                hint={help}
                placeholder={`Inherit (${inherited(name) ?? 'default'})`}
                end={
                  <span className="pr-2 text-small text-ink-3">
                    {unit === 'percent' ? '%' : unit}
                  </span>
                }
                error={Number.isNaN(values[name]) ? 'Enter a number.' : errors.fields[name]}
                value={textOf(name)}
                onChange={({ target }) => setTyped({ ...typed, [name]: target.value })}
              />
            ))}
          </div>
          <SelectField
            label="Check state"
            options={STATES}
            value={shownState}
            onChange={setState}
            hint={level && 'To remove this override, leave every value empty and select Inherit.'}
          />
        </div>
        <div className="flex min-w-0 flex-col gap-5">
          <ThresholdLevels
            thresholds={thresholds}
            subject={first.nodeId === '' ? 'nodes without overrides' : 'this node'}
            mount={first.mount}
            onEdit={edit}
          />
          {hasThresholds(thresholds) && !thresholds.isOfDevices && isComplete && isValid && (
            <ThresholdBacktest check={check} scope={scope} values={values} />
          )}
        </div>
      </div>
      <PendingNotice pending={save.data?.pending} />
    </DialogForm>
  );
}
