import { nearest } from '@/common/base/nearest';
import { reportedFunctions } from '@/common/expression/reported-functions';
import { withoutMonitors } from '@/common/monitoring/monitor-path';
import {
  GLOBAL_SCOPE,
  type PackDraft,
  type PackFileText,
  scopeOfZone,
} from '@/common/packs/pack-revision';
import {
  type DeployedFiles,
  NO_HOST_DEFINITIONS,
  unknownFunctionOf,
  type ValidateDeployment,
} from '@/common/packs/pack-validation';
import type { Database } from '@/server/db/database';
import { listZones } from '@/server/fleet/zones/zone-store';
import type { RequestService } from '@/server/platform/requests/request-service';
import { textsOf } from '../pack-editor';
import { shippedNames } from '../shipped-packs';
import { findHostDefinitions, findNodesWithHostPacks } from './host-definition-queries';

export interface DraftValidationDeps {
  readonly database: Database;
  readonly requests: RequestService;
  readonly validateDeployment: ValidateDeployment;
}

export interface DraftFaults {
  /** The errors that the draft introduces. */
  readonly faults: readonly string[];
  /** Errors that are already deployed. They do not block it. */
  readonly storedFaults: readonly string[];
}

export const NO_FAULTS: DraftFaults = { faults: [], storedFaults: [] };

/**
 * Validates a scope's files as they would be after a draft.
 * @param draft without secrets, since an error may quote a value
 */
export async function validateDraft(
  { database, requests, validateDeployment }: DraftValidationDeps,
  { scope, changes }: PackDraft,
  codeFiles: readonly string[] = [],
): Promise<DraftFaults> {
  if (withoutMonitors(changes).length === 0) return NO_FAULTS;
  const before = await filesOf(database, scope);
  const touched = new Set(changes.map(({ path }) => path));
  const after = withoutMonitors([
    ...before.filter(({ path }) => !touched.has(path)),
    ...changes.flatMap(({ path, text }) => (text === null ? [] : [{ path, text }])),
  ]);
  const global = scope === GLOBAL_SCOPE ? undefined : await filesOf(database, GLOBAL_SCOPE);
  let hosts = {
    ...NO_HOST_DEFINITIONS,
    ...((await findHostDefinitions(database)) ?? { packs: possibleHostPacks(after) }),
  };
  const validate = (files: readonly PackFileText[], more: Partial<DeployedFiles> = {}) =>
    validateDeployment({
      ...(global ? { global, zone: files } : { global: files }),
      hosts,
      codeFiles,
      ...more,
    });

  let found = await validate(after);
  if (found.some((fault) => unknownFunctionOf(fault) !== undefined)) {
    hosts = { ...hosts, functions: await requestFunctions(database, requests) };
    if (hosts.functions.length > 0) found = await validate(after);
  }
  if (global === undefined && found.length > 0)
    found = await withoutZoneReferences(database, found, (zone) => validate(after, { zone }));
  if (found.length === 0) return NO_FAULTS;
  const stored = new Set((await validate(before)).map(identityOf));
  return {
    faults: found.filter((fault) => !stored.has(identityOf(fault))),
    storedFaults: found.filter((fault) => stored.has(identityOf(fault))),
  };
}

/** A global file may refer to a parameter or check that only a zone defines. */
async function withoutZoneReferences(
  database: Database,
  faults: readonly string[],
  validateWith: (zone: readonly PackFileText[]) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  let left = faults;
  for (const { name } of await listZones(database)) {
    const zone = await filesOf(database, scopeOfZone(name));
    if (zone.length === 0 || !left.some(isMissingReference)) continue;
    const inZone = new Set((await validateWith(zone)).map(identityOf));
    left = left.filter((fault) => !isMissingReference(fault) || inZone.has(identityOf(fault)));
  }
  return left;
}

/** Before the first node enrols, any pack may be installed on it, unless the name is a near miss. */
function possibleHostPacks(files: readonly PackFileText[]): string[] {
  const names = new Set(files.map(({ path }) => path.split('/', 1)[0] ?? ''));
  return [...names].filter((name) => nearest(name, shippedNames()) === undefined);
}

async function filesOf(database: Database, scope: string): Promise<PackFileText[]> {
  const { texts } = await textsOf(database, scope);
  return withoutMonitors([...texts].map(([path, text]) => ({ path, text })));
}

/** A node that does not respond contributes none. */
async function requestFunctions(database: Database, { ask }: RequestService): Promise<string[]> {
  const nodeIds = await findNodesWithHostPacks(database);
  const responses = await Promise.allSettled(nodeIds.map((id) => ask(id, { ask: 'functions' })));
  return responses.flatMap((response) =>
    response.status === 'fulfilled'
      ? (reportedFunctions.safeParse(response.value).data ?? []).map(({ name }) => name)
      : [],
  );
}

function isMissingReference(fault: string): boolean {
  return /has no parameter |(?:check|parameter) \S+ not found/.test(fault);
}

/** Without the position and the suggestion, which an unrelated edit can change. */
function identityOf(fault: string): string {
  return fault.replace(/:\d+:\d+|, entry \d+|; (?:did you mean|expected one of)\b.*/gis, '');
}
