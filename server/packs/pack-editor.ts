import { AppError } from '@/common/base/errors';
import { packManifest } from '@/common/base/pack';
import { parseYamlValue } from '@/common/base/parse-yaml';
import { hashOfText } from '@/common/node/text-hash';
import { modifiesHosts } from '@/common/packs/change-kind';
import {
  type OverrideTarget,
  overrideFields,
  setOverrides,
} from '@/common/packs/edits/override-values';
import {
  editPack,
  inheritedFiles,
  type PackEdit,
  type PackEdited,
  type PackTexts,
} from '@/common/packs/edits/pack-edit';
import { type ParameterField, parameterFields } from '@/common/packs/edits/parameter-fields';
import {
  type CatalogueFile,
  type CatalogueLevel,
  type CatalogueRow,
  GLOBAL_SCOPE,
  type PackEditDraft,
  type PackFileText,
  packFilePath,
  packScope,
  scopeOfZone,
} from '@/common/packs/pack-revision';
import type { Database, Sql } from '@/server/db/database';
import { listZones } from '@/server/fleet/zones/zone-store';
import { revisionOf } from './commit-revision';
import { listPacks } from './configuration/pack-store';
import { countNodesUsing } from './pack-use-queries';
import { DeployedParameters, type DraftChanges, nodeOfScope } from './parameter-queries';
import { findOrigins, findTexts } from './revision-store';
import { findRulePacks } from './rule-packs';
import {
  findWithheldSecrets,
  listPackSecrets,
  OWNER_PREFIX,
  type SecretAssignment,
} from './secrets/secret-assignment';

export interface PackEditorDeps {
  readonly database: Database;
  /** The packs shipped with this server. */
  readonly shipped: () => PackTexts;
}

export type PackEditor = ReturnType<typeof createPackEditor>;

const NAMED_MAX = 5;

/** Computes whole-pack edits, which are then pushed like any other change. */
export function createPackEditor({ database, shipped }: PackEditorDeps) {
  async function lineages(scope: string): Promise<readonly CatalogueFile[]> {
    const { files } = await revisionOf(database, scope);
    if (files.length === 0) return [];
    const origins = await findOrigins(database, scope);
    return files.map(({ path }) => {
      const text = shipped().get(path);
      const origin = origins.get(path);
      if (text === undefined) return { path, lineage: 'own' };
      if (origin === undefined) return { path, lineage: 'unknown' };
      // Parameters are merged by name, so they are never outdated.
      const isCurrent = path.endsWith('/parameters.yaml') || origin === hashOfText(text);
      return { path, lineage: isCurrent ? 'current' : 'behind' };
    });
  }

  async function levelsOf(scope: string) {
    const { number: base, texts: present } = await textsOf(database, scope);
    const below: [PackTexts, ...PackTexts[]] = [shipped()];
    if (scope !== GLOBAL_SCOPE) below.push((await textsOf(database, GLOBAL_SCOPE)).texts);
    return { base, present, below };
  }

  /** Undefined for the global scope and zones, which have parameter files of their own. */
  async function overrideTarget(scope: string): Promise<OverrideTarget | undefined> {
    if (packScope.safeParse(scope).success) return undefined;
    const node = await nodeOfScope(database, scope);
    const deployed = new DeployedParameters(database);
    return {
      node,
      levels: [
        shipped(),
        await deployed.texts(GLOBAL_SCOPE),
        await deployed.texts(scopeOfZone(node.zone)),
      ],
    };
  }

  return {
    /** A pack's parameter form fields for a scope, without secrets. */
    async parameters(scope: string, pack: string): Promise<readonly ParameterField[]> {
      const target = await overrideTarget(scope);
      const fields = target
        ? overrideFields(pack, target)
        : parameterFields(pack, await levelsOf(scope));
      const stored = (await listPackSecrets(database, OWNER_PREFIX)).filter(
        (secret) =>
          secret.pack === pack && [scope, `node:${target?.node.id}`].includes(secret.scope),
      );
      return fields.map((field) => ({
        ...field,
        isSet: field.isSet || stored.some(({ name }) => name === field.name),
      }));
    },

    /** The files of a pack that a scope can override. */
    async inherited(scope: string, pack: string): Promise<PackFileText[]> {
      return inheritedFiles(pack, (await levelsOf(scope)).below)
        .filter(({ path }) => packFilePath.safeParse(path).success)
        .map(({ path, text }) => ({ path, text: text ?? '' }));
    },

    /**
     * Computes an edit's changes, which take effect only when pushed.
     * @throws {AppError} NOT_FOUND or CONFLICT with the reason
     */
    async edit(wanted: string, edit: PackEdit): Promise<PackEditDraft> {
      const target = await overrideTarget(wanted);
      const scope = target ? GLOBAL_SCOPE : wanted;
      const { base, present, below } = await levelsOf(scope);
      const edited = target
        ? editOverrides(edit, { ...target, levels: [shipped(), present] })
        : editPack(edit, {
            present,
            below,
            origins: edit.does === 'update' ? await originsOf(database, scope) : new Map(),
            ...(edit.does === 'promote' && {
              from: await promotedFrom(database, edit.from, scope),
            }),
          });
      const before = edited.changes.map(({ path }) => [path, present.get(path) ?? ''] as const);
      const rulePacks = await findRulePacks(database);
      const warnings = await findSecretWarnings(database, { scope, changes: edited.changes });
      return {
        scope,
        base,
        before: Object.fromEntries(before),
        modifiesHosts: edited.changes.some(({ path }) => modifiesHosts(path, rulePacks)),
        ...edited,
        notes: [...edited.notes, ...warnings],
      };
    },

    /** All shipped, deployed and node-local packs, with this server's overrides. */
    async catalogue(): Promise<readonly CatalogueRow[]> {
      const zones = await listZones(database);
      const scopes = [GLOBAL_SCOPE, ...zones.map(({ name }) => scopeOfZone(name))];
      const levels: CatalogueLevel[] = [];
      for (const scope of scopes) levels.push({ scope, files: await lineages(scope) });
      const onNodes = new Map((await listPacks(database)).map((row) => [row.name, row]));
      const using = await countNodesUsing(database);
      const manifests = manifestsOf(shipped());
      const pushed = levels.flatMap(({ files }) => files.map(({ path }) => packOf(path)));
      const names = [...new Set([...manifests.keys(), ...onNodes.keys(), ...pushed])].sort();
      return names.map((name) => ({
        name,
        summary: manifests.get(name)?.summary ?? onNodes.get(name)?.summary ?? '',
        version: manifests.get(name)?.version ?? '',
        nodes: onNodes.get(name)?.nodes ?? 0,
        nodesUsing: using.get(name) ?? 0,
        levels: levels
          .map(({ scope, files }) => ({
            scope,
            files: files.filter(({ path }) => packOf(path) === name),
          }))
          .filter(({ files }) => files.length > 0),
      }));
    },
  };
}

function editOverrides(edit: PackEdit, target: OverrideTarget): PackEdited {
  if (edit.does === 'set')
    return { changes: setOverrides(edit, target), follows: [], conflicts: [], notes: [] };
  throw new AppError(
    'INVALID',
    'Only parameters can be set for a group or node. Use the scope global or a zone.',
  );
}

export async function textsOf(
  sql: Sql,
  scope: string,
  revision?: number,
): Promise<{ number: number; texts: PackTexts }> {
  const { number, files } = await revisionOf(sql, scope, revision);
  const texts = await findTexts(
    sql,
    files.map(({ sha256 }) => sha256),
  );
  return { number, texts: new Map(files.map((file) => [file.path, texts.get(file.sha256) ?? ''])) };
}

async function originsOf(sql: Sql, scope: string): Promise<PackTexts> {
  const origins = await findOrigins(sql, scope);
  const texts = await findTexts(sql, [...origins.values()]);
  return new Map([...origins].map(([path, hash]) => [path, texts.get(hash) ?? '']));
}

/** Promotion goes only from a zone to the global scope, which zones already inherit. */
async function promotedFrom(sql: Sql, from: string, to: string): Promise<PackTexts> {
  if (to === GLOBAL_SCOPE && from !== GLOBAL_SCOPE) return (await textsOf(sql, from)).texts;
  throw new AppError(
    'INVALID',
    'Specify a zone, such as zone:lyon, to promote the pack to global.',
  );
}

function manifestsOf(texts: PackTexts) {
  const found = [...texts].flatMap(([path, text]) => {
    const manifest = path.endsWith('/pack.yaml')
      ? packManifest.safeParse(parseYamlValue(path, text)).data
      : null;
    return manifest ? [[manifest.name, manifest] as const] : [];
  });
  return new Map(found);
}

function packOf(path: string): string {
  return path.split('/', 1)[0] ?? '';
}

/** One warning for each secret that nodes would stop receiving after a deployment. */
async function findSecretWarnings(sql: Sql, draft: DraftChanges): Promise<string[]> {
  const after = await findWithheldSecrets(sql, draft);
  if (after.length === 0) return [];
  const before = new Set((await findWithheldSecrets(sql)).map(keyOf));
  const added = after.filter((one) => !before.has(keyOf(one)));
  return [...new Set(added.map(nameOf))].map((name) => {
    const nodes = added.filter((one) => nameOf(one) === name).map(({ node }) => node.name);
    const more = nodes.length > NAMED_MAX ? ` and ${nodes.length - NAMED_MAX} more` : '';
    return `This changes the target of the secret ${name}. It will be withheld from ${nodes.slice(0, NAMED_MAX).join(', ')}${more} unless you enter it again.`;
  });
}

function nameOf({ secret }: SecretAssignment): string {
  return `${secret.pack}.${secret.name}`;
}

function keyOf(assignment: SecretAssignment): string {
  return `${assignment.node.id} ${nameOf(assignment)}`;
}
