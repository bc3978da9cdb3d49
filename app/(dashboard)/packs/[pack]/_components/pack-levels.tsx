'use client';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import Link from 'next/link';
import { useRouter } from 'next/navigation';
import { parseAsArrayOf, parseAsString, useQueryState } from 'nuqs';
import { useState } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import type { PackEdit } from '@/common/packs/edits/pack-edit';
import {
  type CatalogueFile,
  type CatalogueLevel,
  GLOBAL_SCOPE,
} from '@/common/packs/pack-revision';
import type { PackSecret } from '@/common/packs/parameters/pack-secret';
import { isOverridesPath } from '@/common/packs/parameters/parameter-overrides';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';
import { editorPath } from '../../_components/editor-path';
import { CopyDialog } from './copy-dialog';
import { PackActionDialog } from './pack-action-dialog';
import { PackSecrets } from './pack-secrets';
import { ParametersDialog } from './parameters-dialog';

interface PackLevelsProps {
  readonly name: string;
  /** Scopes that this server deploys packs to. */
  readonly scopes: readonly string[];
  readonly levels: readonly CatalogueLevel[];
  readonly mayChange: boolean;
  readonly isBuiltIn: boolean;
}

export interface RequestedEdit {
  readonly scope: string;
  readonly edit: PackEdit;
  /** Replaces the usual title of the edit. */
  readonly title?: string;
  /** Stored when the edit is deployed. */
  readonly secrets?: PackSecret[];
}

const LINEAGES: Readonly<Record<CatalogueFile['lineage'], string>> = {
  own: 'custom file',
  current: 'overrides built-in file',
  behind: 'built-in file has changed',
  unknown: 'overrides built-in file (base version unknown)',
};

const BUILT_IN_TEXTS = {
  title: 'Server overrides',
  note: 'applied on top of the built-in pack',
  empty: 'No overrides.',
};
const CUSTOM_TEXTS = {
  title: 'Files',
  note: 'deployed from this server',
  empty: 'This pack is installed on the hosts. The server deploys none of its files.',
};

/** The files that the server deploys for a pack, with pack-wide actions. */
export function PackLevels({ name, scopes, levels, mayChange, isBuiltIn }: PackLevelsProps) {
  const router = useRouter();
  const [wanted, setWanted] = useState<RequestedEdit>();
  const { packs } = useTRPC();
  const queries = useQueryClient();
  const { data: warnings = [] } = useQuery(
    packs.unmatched.queryOptions({ scope: GLOBAL_SCOPE }, { enabled: levels.length > 0 }),
  );
  const [begun, setBegun] = useState<'copy' | { readonly scope: string }>();
  // `?set=memory_warning=95` applies the values of a backtest.
  const [values, setValues] = useQueryState('set', parseAsArrayOf(parseAsString).withDefault([]));
  const isSetting = mayChange && values.length > 0;
  const setting = { scope: GLOBAL_SCOPE, edit: { does: 'set', pack: name, values } } as const;
  const shown = wanted ?? (isSetting ? setting : undefined);
  const close = () => {
    setWanted(undefined);
    setBegun(undefined);
    void queries.invalidateQueries(packs.secrets.queryFilter());
    void queries.invalidateQueries(packs.unmatched.queryFilter());
    void setValues(null);
    router.refresh();
  };
  const beginning = {
    name,
    scopes,
    onClose: close,
    onChoose: (chosen: RequestedEdit) => {
      setBegun(undefined);
      setWanted(chosen);
    },
  };
  const texts = isBuiltIn ? BUILT_IN_TEXTS : CUSTOM_TEXTS;
  const firstScope = isBuiltIn ? GLOBAL_SCOPE : levels[0]?.scope;
  return (
    <>
      <WarningList warnings={warnings.filter((text) => text.split(/[/.:]/, 1)[0] === name)} />
      <Card flush title={texts.title} note={texts.note}>
        {levels.length === 0 && <p className="px-4 pt-4 text-ink-2">{texts.empty}</p>}
        <ul className="divide-y divide-line">
          {levels.map((level) => (
            <li key={level.scope} className="flex flex-col gap-2 p-4">
              <LevelFiles level={level} mayChange={mayChange} />
              {mayChange && (
                <LevelActions
                  name={name}
                  level={level}
                  isWholePack={
                    !isBuiltIn && level.files.some(({ path }) => path === `${name}/pack.yaml`)
                  }
                  onChoose={setWanted}
                />
              )}
            </li>
          ))}
        </ul>
        {mayChange && (
          <div className="flex flex-wrap gap-2 p-4">
            <Button onClick={() => setBegun({ scope: GLOBAL_SCOPE })}>Set parameters</Button>
            {firstScope !== undefined && (
              <PackActions name={name} scope={firstScope} onCopy={() => setBegun('copy')} />
            )}
          </div>
        )}
        {typeof begun === 'object' && <ParametersDialog firstScope={begun.scope} {...beginning} />}
        {begun === 'copy' && <CopyDialog {...beginning} />}
        {shown !== undefined && <PackActionDialog wanted={shown} onClose={close} />}
      </Card>
      {mayChange && (
        <PackSecrets pack={name} onEnter={(scope) => setBegun({ scope })} onEdit={setWanted} />
      )}
    </>
  );
}

interface PackActionsProps {
  readonly name: string;
  readonly scope: string;
  readonly onCopy: () => void;
}

function PackActions({ name, scope, onCopy }: PackActionsProps) {
  return (
    <>
      <ButtonLink href={editorPath(scope, { file: `${name}/pack.yaml` })} prefetch={false}>
        Edit
      </ButtonLink>
      <ButtonLink href={editorPath(scope, { new: 'check', pack: name })} prefetch={false}>
        New file
      </ButtonLink>
      <Button onClick={onCopy}>Copy pack</Button>
    </>
  );
}

interface LevelFilesProps {
  readonly level: CatalogueLevel;
  readonly mayChange: boolean;
}

function LevelFiles({ level: { scope, files }, mayChange }: LevelFilesProps) {
  return (
    <>
      <p>
        <Badge>
          {files.every(({ path }) => isOverridesPath(path)) ? 'selected nodes' : scopeLabel(scope)}
        </Badge>
      </p>
      <ul className="flex flex-col gap-1">
        {files.map(({ path, lineage }) => (
          <li key={path} className="flex flex-wrap items-baseline gap-x-2">
            <code className="font-mono text-small [overflow-wrap:anywhere]">
              {mayChange ? (
                <Link
                  href={editorPath(scope, { file: path })}
                  prefetch={false}
                  className="text-accent underline"
                >
                  {path}
                </Link>
              ) : (
                path
              )}
            </code>
            <span
              className={lineage === 'behind' ? 'text-small text-warning' : 'text-small text-ink-3'}
            >
              {isOverridesPath(path) ? 'values for groups and nodes' : LINEAGES[lineage]}
            </span>
          </li>
        ))}
      </ul>
    </>
  );
}

interface LevelActionsProps {
  readonly name: string;
  readonly level: CatalogueLevel;
  /** The level defines the pack instead of overriding it. */
  readonly isWholePack: boolean;
  readonly onChoose: (wanted: RequestedEdit) => void;
}

function LevelActions({
  name: pack,
  level: { scope, files },
  isWholePack,
  onChoose,
}: LevelActionsProps) {
  const title = isWholePack ? 'Delete pack' : 'Remove override';
  const choose = (edit: PackEdit, where = scope) => onChoose({ scope: where, edit });
  return (
    <div className="flex flex-wrap gap-2">
      {files.some(({ lineage }) => lineage === 'behind') && (
        <Button onClick={() => choose({ does: 'update', pack })}>Update from built-in pack</Button>
      )}
      {scope !== 'global' && (
        <Button onClick={() => choose({ does: 'promote', pack, from: scope }, 'global')}>
          Promote to all nodes
        </Button>
      )}
      <Button
        variant="danger"
        onClick={() => onChoose({ scope, title, edit: { does: 'delete', pack } })}
      >
        {title}
      </Button>
    </div>
  );
}
