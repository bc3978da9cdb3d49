'use client';
import { type FormEvent, type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { TextField } from '@/app/_components/ui/text-field';
import { STARTER_KINDS, STARTERS } from '@/common/packs/pack-starters';
import { withChange } from './draft-files';
import { type NewKind, planNewFiles, withPastedPath } from './plan-new-files';
import { useInherited } from './use-inherited';
import type { Workspace } from './use-workspace';

interface NewFileProps {
  readonly workspace: Workspace;
  /** From the URL. */
  readonly kind: string | null;
  readonly firstPack: string | null;
  readonly onKind: (kind: NewKind) => void;
  readonly onCreated: (path: string) => void;
}

const KINDS: readonly NewKind[] = [...STARTER_KINDS, 'empty'];
const CHOICES = {
  ...STARTERS,
  empty: {
    title: 'Empty file',
    purpose: 'Parameters, a watch, a dashboard or any other file.',
    name: 'parameters.yaml',
  },
};

/** Adds a working example to the draft. */
export function NewFile(props: NewFileProps): ReactElement {
  const { deployed, pending, draft, change } = props.workspace;
  const kind = KINDS.find((each) => each === props.kind) ?? 'check';
  const [pack, setPack] = useState(props.firstPack ?? 'custom');
  const [names, setNames] = useState<Partial<Record<NewKind, string>>>({});
  const name = names[kind] ?? CHOICES[kind].name;
  const input = withPastedPath({ kind, pack: pack.trim(), name: name.trim() });
  const inherited = useInherited(draft.scope, input.pack);
  const others = [...pending, ...(inherited.data ?? [])].map(({ path }) => path);
  const plan = planNewFiles(input, new Set([...deployed.keys(), ...others]));
  const files = 'files' in plan ? plan.files : [];
  const errorOf = (field: string): string | undefined =>
    'error' in plan && plan.field === field ? plan.error : undefined;

  function submit(event: FormEvent): void {
    event.preventDefault();
    if (files[0] === undefined) return;
    change((drafted) => files.reduce((all, file) => withChange(all, file, deployed), drafted));
    props.onCreated(files[0].path);
  }

  return (
    <Card title="New file" note="starts from a working example">
      <form onSubmit={submit} noValidate className="flex flex-col gap-4">
        <KindChoice kind={kind} onKind={props.onKind} />
        <div className="grid items-start gap-4 sm:grid-cols-2">
          <TextField
            label="Pack"
            name="pack"
            autoComplete="off"
            autoCapitalize="none"
            spellCheck={false}
            hint="An existing pack, or the name of a new one."
            error={errorOf('pack')}
            value={pack}
            onChange={({ target }) => setPack(target.value)}
          />
          {kind !== 'pack' && (
            <TextField
              label={kind === 'empty' ? 'Path in the pack' : 'Name'}
              name="name"
              autoComplete="off"
              autoCapitalize="none"
              spellCheck={false}
              error={errorOf('name')}
              value={name}
              onChange={({ target }) => setNames({ ...names, [kind]: target.value })}
            />
          )}
        </div>
        <FormError>{inherited.error?.message}</FormError>
        <div className="flex flex-wrap items-center gap-3">
          <Button
            type="submit"
            variant="primary"
            disabled={files.length === 0 || inherited.data === undefined}
          >
            Add to draft
          </Button>
          <span className="min-w-0 font-mono text-small text-ink-3 [overflow-wrap:anywhere]">
            {inherited.data && files.map(({ path }) => path).join(', ')}
          </span>
        </div>
      </form>
    </Card>
  );
}

function KindChoice({
  kind,
  onKind,
}: Pick<NewFileProps, 'onKind'> & { readonly kind: NewKind }): ReactElement {
  return (
    <fieldset className="grid gap-2 sm:grid-cols-2 xl:grid-cols-4">
      <legend className="sr-only">Kind</legend>
      {KINDS.map((each) => (
        <label
          key={each}
          className="flex cursor-pointer items-start gap-2 rounded-md border border-line p-3 hover:bg-hover has-checked:border-accent has-checked:bg-accent-tint"
        >
          <input
            type="radio"
            name="kind"
            className="mt-1"
            checked={each === kind}
            onChange={() => onKind(each)}
          />
          <span>
            <span className="block font-medium">{CHOICES[each].title}</span>
            <span className="text-small text-ink-2">{CHOICES[each].purpose}</span>
          </span>
        </label>
      ))}
    </fieldset>
  );
}
