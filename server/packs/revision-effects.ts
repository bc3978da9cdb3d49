import { parseYamlValue } from '@/common/base/parse-yaml';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { OVERRIDE_PARAMETERS, overrideLines } from '@/common/monitoring/check-override';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { overridesOf, packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Sql } from '@/server/db/database';
import { isAuditOnly } from './audit-only-files';
import { findChanged, findFormerNumber, findRevision, findTexts } from './revision-store';
import { shippedPacks } from './shipped-packs';

const OVERRIDE_LISTS: readonly string[] = Object.values(OVERRIDE_PARAMETERS);
/** Their files define the check, monitor or other thing of the same name, and nothing else. */
const DEFINITIONS =
  /^(?:checks|monitoring|watches|targets|rules|dashboards|devices|handlers|pack|README\.md)$/;

/** These checks report on the rules themselves. */
const AGENT_CHECKS = 'system.';

interface Revision {
  readonly scope: string;
  readonly number: number;
}

interface ChangedFile extends Revision {
  readonly path: string;
}

/** Omits the entries of pack revisions that cannot affect any of these checks. */
export async function entriesAffecting(
  sql: Sql,
  entries: readonly TimelineEntry[],
  checks: readonly string[],
): Promise<TimelineEntry[]> {
  const kept: TimelineEntry[] = [];
  for (const entry of entries) {
    const revision = revisionOf(entry);
    if (revision === undefined || (await canAffect(sql, revision, checks))) kept.push(entry);
  }
  return kept;
}

/** An entry stores only its text. Version 0.1.0 wrote the second form. */
export function revisionOf({ kind, text }: TimelineEntry): Revision | undefined {
  const [, number, scope = GLOBAL_SCOPE] =
    /\(revision (\d+)(?: of (\S+))?\)$/.exec(text) ??
    /revision (\d+) of the packs for (\S+?):?(?: |$)/.exec(text) ??
    [];
  return kind === 'configuration-pushed' && number ? { scope, number: Number(number) } : undefined;
}

async function canAffect(
  sql: Sql,
  revision: Revision,
  checks: readonly string[],
): Promise<boolean> {
  for (const { path } of await findChanged(sql, revision.scope, revision.number)) {
    if (await canFileAffect(sql, { ...revision, path }, checks)) return true;
  }
  return false;
}

async function canFileAffect(
  sql: Sql,
  file: ChangedFile,
  checks: readonly string[],
): Promise<boolean> {
  const [pack = '', folder = ''] = file.path.split('/');
  const own = checks.filter((check) => check.startsWith(`${pack}.`));
  if (packOfParameters(file.path) !== undefined)
    return own.length > 0 && changesSettingOf(sql, file, own);
  const defined = definedBy(file.path);
  if (defined !== undefined) return own.includes(defined);
  if (!checks.some((check) => check.startsWith(AGENT_CHECKS)) && (await isAuditOnly(sql, file)))
    return false;
  // Enforced rules and generators can change anything on a host.
  return folder !== 'detectors' || own.length > 0;
}

/** The ID of the check, monitor or other thing that a file defines, if it does nothing else. */
export function definedBy(path: string): string | undefined {
  const [pack = '', folder = '', ...rest] = path.replace(/\.ya?ml$/, '').split('/');
  return DEFINITIONS.test(folder) ? `${pack}.${rest.join('/')}` : undefined;
}

async function changesSettingOf(
  sql: Sql,
  file: ChangedFile,
  checks: readonly string[],
): Promise<boolean> {
  const [pack = ''] = file.path.split('/');
  const after = await settingsIn(sql, file);
  const before = await settingsIn(sql, {
    ...file,
    number: await findFormerNumber(sql, file.scope, file.number),
  });
  const changed = [...after, ...before].filter(([id]) => !after.has(id) || !before.has(id));
  // Unreadable files are given the benefit of the doubt.
  if (after.size + before.size === 0) return true;
  return changed.some(([, { parameter, check }]) => {
    const users =
      check === undefined ? checksReading(pack, parameter) : [check, `${pack}.${check}`];
    // A parameter that no built-in check reads may configure a collector.
    return users.length === 0 || users.some((user) => checks.includes(user));
  });
}

interface Setting {
  readonly parameter: string;
  /** For an entry of a list of overrides. */
  readonly check?: string | undefined;
}

/** The settings in a file of parameters, by their whole content. */
async function settingsIn(
  sql: Sql,
  { scope, number, path }: ChangedFile,
): Promise<ReadonlyMap<string, Setting>> {
  const hash = (await findRevision(sql, scope, number))?.files.find(
    (one) => one.path === path,
  )?.sha256;
  const content = contentOf(hash && (await findTexts(sql, [hash])).get(hash));
  const overrides = overridesOf(content);
  const levels = overrides.length > 0 ? overrides : [{ scope: '', values: content }];
  return new Map(
    levels.flatMap((level) =>
      Object.entries(level.values).flatMap(([parameter, value]): [string, Setting][] =>
        OVERRIDE_LISTS.includes(parameter)
          ? overrideLines(value).map((line) => [line, { parameter, check: line.split(' ')[0] }])
          : [[JSON.stringify([level.scope, parameter, value]), { parameter }]],
      ),
    ),
  );
}

function contentOf(text: string | undefined): Readonly<Record<string, unknown>> {
  try {
    return Object(parseYamlValue('parameters.yaml', text ?? ''));
  } catch {
    return {};
  }
}

function checksReading(pack: string, parameter: string): string[] {
  const prefix = `${pack}/checks/`;
  return [...shippedPacks()]
    .filter(
      ([path, text]) => path.startsWith(prefix) && text.includes(`{{parameters.${parameter}}}`),
    )
    .map(([path]) => `${pack}.${path.slice(prefix.length).replace(/\.ya?ml$/, '')}`);
}
