import type { HistoryFilter } from '@/common/admin/history-entry';
import { checkOf } from '@/common/alerting/problem-sources';
import { modifiesHosts } from '@/common/packs/change-kind';
import type { RevisionFile } from '@/common/packs/pack-revision';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { Sql } from '@/server/db/database';
import { revisionOf } from '@/server/packs/commit-revision';
import { editedFiles, sourcesOf } from '@/server/packs/edited-files';
import { definedBy } from '@/server/packs/revision-effects';
import { findTexts } from '@/server/packs/revision-store';
import { checkOfFile, editedChecks, type PackSources } from '@/server/packs/rollouts/edited-checks';
import { revisionSubject } from '@/server/platform/timeline/subjects';
import { findRevisionsChanging, findServiceParts, type PackChange } from './subject-queries';

/** What a check or a service consists of. */
export interface Concern {
  readonly checks: readonly string[];
  /** The subjects of the revisions that changed it. */
  readonly revisions: readonly string[];
  readonly service?: {
    readonly name: string;
    readonly nodeIds: readonly string[];
    readonly packs: readonly string[];
  };
}

export interface EventSelection extends Omit<HistoryFilter, 'check' | 'service'> {
  /** An event must belong to each of them. */
  readonly concerns: readonly Concern[];
}

const METRIC_RULES = checkOf('metric-rule', '');

/** Resolves the check and the service of a filter. */
export async function eventSelection(
  sql: Sql,
  { check, service, ...filter }: HistoryFilter,
): Promise<EventSelection> {
  const concerns: Concern[] = [];
  if (check !== undefined) {
    const revisions = check.startsWith(METRIC_RULES)
      ? await revisionsDefiningAlert(sql, check.slice(METRIC_RULES.length))
      : await revisionsChanging(sql, [check]);
    concerns.push({ checks: [check], revisions });
  }
  if (service !== undefined) {
    const { checks, roles, nodeIds } = await findServiceParts(sql, service);
    concerns.push({
      checks: [...checks, checkOf('reachability', service)],
      revisions: await revisionsChanging(sql, checks, roles),
      service: { name: service, nodeIds, packs: roles.map(packOf) },
    });
  }
  return { ...filter, concerns };
}

function packOf(id: string): string {
  return id.split('.', 1)[0] ?? '';
}

async function revisionsChanging(
  sql: Sql,
  checks: readonly string[],
  roles: readonly string[] = [],
): Promise<string[]> {
  const subjects: string[] = [];
  for (const pack of new Set([...checks, ...roles].map(packOf))) {
    const changes = await findRevisionsChanging(sql, `${pack}/%`);
    const sources = changes.length > 0 ? await sourcesOf(sql, pack) : [];
    for (const change of changes) {
      const isOwn =
        change.paths.some(
          (path) => checks.includes(definedBy(path) ?? '') || isOfRoles(path, roles),
        ) || (await setsParametersOf(sql, change, checks, sources));
      if (isOwn) subjects.push(revisionSubject(change.scope, change.number));
    }
  }
  return subjects;
}

/** A file of metric rules may have any name, and be in any pack. */
async function revisionsDefiningAlert(sql: Sql, alert: string): Promise<string[]> {
  const definition = new RegExp(`\\balert: *["']?${RegExp.escape(alert)}(?![\\w.:-])`);
  const subjects: string[] = [];
  for (const change of await findRevisionsChanging(sql, '%/rules/%')) {
    const files = (await filesAround(sql, change)).flat();
    const texts = await findTexts(
      sql,
      files.map(({ sha256 }) => sha256),
    );
    if (texts.values().some((text) => definition.test(text)))
      subjects.push(revisionSubject(change.scope, change.number));
  }
  return subjects;
}

/** The changed files before and after a revision. */
async function filesAround(
  sql: Sql,
  { scope, number, former, paths }: PackChange,
): Promise<[RevisionFile[], RevisionFile[]]> {
  const filesAt = async (at: number) =>
    (await revisionOf(sql, scope, at)).files.filter(({ path }) => paths.includes(path));
  return [await filesAt(former), await filesAt(number)];
}

/** A role's own file, or a rule, generator or detector of its pack. */
function isOfRoles(path: string, roles: readonly string[]): boolean {
  const [pack = '', folder = '', ...rest] = path.replace(/\.ya?ml$/, '').split('/');
  if (folder === 'roles' || folder === 'services')
    return roles.includes(`${pack}.${rest.join('/')}`);
  return roles.some((role) => packOf(role) === pack) && modifiesHosts(path);
}

async function setsParametersOf(
  sql: Sql,
  change: PackChange,
  checks: readonly string[],
  sources: PackSources,
): Promise<boolean> {
  if (change.paths.every((path) => packOfParameters(path) === undefined)) return false;
  const files = await editedFiles(sql, ...(await filesAround(sql, change)));
  const edited = files.flatMap((file) => editedChecks(file, sources));
  // No check reads the parameters of one that has been deleted since.
  const isOfAny = change.paths.every((path) => checkOfFile(path) === undefined);
  return checks.some(
    (check) => edited.includes(check) || (isOfAny && edited.includes(`${packOf(check)}.*`)),
  );
}
