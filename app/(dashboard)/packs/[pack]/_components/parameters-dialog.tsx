'use client';
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { type FormEvent, Fragment, useState } from 'react';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { choiceOf, type ScopeChoice, ScopeFields } from '@/app/_components/thresholds/scope-fields';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { useTRPC } from '@/app/_lib/trpc';
import { rolloutOf, WavesField } from '@/app/(dashboard)/deployments/_components/waves-field';
import type { ParameterField } from '@/common/packs/edits/parameter-fields';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { type PackSecret, stagedReason } from '@/common/packs/parameters/pack-secret';
import { splitScope } from '@/common/packs/parameters/parameter-scope';
import type { RequestedEdit } from './pack-levels';
import { ParameterInput, textOfParameter, writtenParameter } from './parameter-input';

interface ParametersDialogProps {
  readonly name: string;
  readonly scopes: readonly string[];
  readonly firstScope: string;
  readonly onChoose: (wanted: RequestedEdit) => void;
  readonly onClose: () => void;
}

/** Edits a pack's parameters for a scope. Secrets alone are saved here; other changes are reviewed next. */
export function ParametersDialog({
  name: pack,
  scopes,
  firstScope,
  onChoose,
  onClose,
}: ParametersDialogProps) {
  const { packs } = useTRPC();
  const [choice, setChoice] = useState(() => choiceOfScope(firstScope));
  const scope =
    choice.kind === 'all' ? 'global' : `${choice.kind.replace('Id', '')}:${choice[choice.kind]}`;
  const zones = scopes.map((each) => splitScope(each).name);
  const once = { staleTime: Number.POSITIVE_INFINITY, gcTime: 0, enabled: !scope.endsWith(':') };
  const fields = useQuery(packs.parameters.queryOptions({ scope, pack }, once));
  // Validated here, so that an error leaves the typed values in place.
  const validation = useMutation(packs.edit.mutationOptions());
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>({});
  const storedText = (field: ParameterField) => field.ownText ?? textOfParameter(field.own);
  const textOf = (field: ParameterField) => texts[field.name] ?? storedText(field);
  const changed = (fields.data ?? []).filter((field) => textOf(field) !== storedText(field));

  const isStored = ({ isSecret, type }: ParameterField) => isSecret && type === 'string';
  const secrets = changed
    .filter(isStored)
    .map((field) => ({ pack, name: field.name, scope, value: textOf(field) }));
  const isSecretsOnly = secrets.length > 0 && secrets.length === changed.length;
  const [waves, setWaves] = useState('');
  const storing = useStoreSecrets(waves, onClose);
  const { isPending, error } = isSecretsOnly ? storing : validation;

  const saveLabel = rolloutOf(waves) === undefined ? 'Save' : 'Deploy';

  function submit(event: FormEvent) {
    event.preventDefault();
    if (isSecretsOnly) return storing.mutate(secrets);
    const isEmpty = (field: ParameterField) => textOf(field) === '';
    const without = changed.filter(isEmpty).map((field) => field.name);
    const values = changed
      .filter((field) => !isEmpty(field) && !isStored(field))
      .map((field) => `${field.name}=${writtenParameter(field, textOf(field))}`);
    const wanted: RequestedEdit = { scope, edit: { does: 'set', pack, values, without } };
    validation.mutate(wanted, { onSuccess: () => onChoose({ ...wanted, secrets }) });
  }

  return (
    <Dialog title={`Parameters of ${pack}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does={isSecretsOnly ? saveLabel : 'Continue'}
        saving={{ isPending, error: fields.error ?? error }}
        disabled={changed.length === 0}
        onCancel={onClose}
      >
        <RolloutNotice
          scope={choice.kind === 'zone' && !scope.endsWith(':') ? scope : 'global'}
          subject="A parameter that a rule reads"
        />
        <ScopeFields
          choice={choice}
          thresholds={{ zones, hasItems: false, hasMounts: false, isOfDevices: false }}
          onChange={(chosen) => {
            setChoice(chosen);
            setTexts({});
          }}
        />
        {fields.data?.length === 0 && (
          <p>This pack has no parameters that can be set from the server.</p>
        )}
        {fields.data?.map((field) => (
          <Fragment key={`${scope} ${field.name}`}>
            <ParameterInput
              field={field}
              text={textOf(field)}
              onChange={(text) => setTexts({ ...texts, [field.name]: text })}
            />
            {isSecretsOnly && field === changed.at(-1) && (
              <div className="flex flex-col gap-1">
                <WavesField waves={waves} onChange={setWaves} />
                <p className="text-small text-ink-3">
                  Only a gradual rollout keeps the previous value for a rollback.
                </p>
              </div>
            )}
          </Fragment>
        ))}
      </DialogForm>
    </Dialog>
  );
}

/** Stores secrets at once or, with waves, deploys them as a global revision. */
function useStoreSecrets(waves: string, onSuccess: () => void) {
  const { packs } = useTRPC();
  const queries = useQueryClient();
  const setSecret = useMutation(packs.setSecret.mutationOptions({ gcTime: 0 }));
  const push = useMutation(packs.push.mutationOptions({ gcTime: 0 }));
  async function store(secrets: PackSecret[]): Promise<unknown> {
    const rollout = rolloutOf(waves);
    if (rollout === undefined) return Promise.all(secrets.map((one) => setSecret.mutateAsync(one)));
    const scope = GLOBAL_SCOPE;
    const [newest] = await queries.fetchQuery(
      packs.history.queryOptions({ scope }, { staleTime: 0 }),
    );
    const draft = { scope, base: newest?.number ?? 0, changes: [], skipValidation: true };
    return push.mutateAsync({
      ...draft,
      reason: stagedReason(secrets),
      rollout,
      stagedSecrets: secrets,
    });
  }
  return useMutation({ mutationFn: store, onSuccess, gcTime: 0 });
}

function choiceOfScope(scope: string): ScopeChoice {
  const { kind, name } = splitScope(scope);
  const nameIf = (wanted: typeof kind): string => (kind === wanted ? name : '');
  return choiceOf({
    zone: nameIf('zone'),
    group: nameIf('group'),
    nodeId: nameIf('node'),
    mount: '',
  });
}
