import type { Clock } from '@/common/base/clock';
import { reportedFunctions } from '@/common/expression/reported-functions';
import { withoutMonitors } from '@/common/monitoring/monitor-path';
import { GLOBAL_SCOPE, type PackDraft, type PackFileText } from '@/common/packs/pack-revision';
import {
  type HostDefinitionKind,
  type HostDefinitions,
  NO_HOST_DEFINITIONS,
  type PackFindings,
  unknownFunctionOf,
  type ValidateDeployment,
} from '@/common/packs/pack-validation';
import type { Database } from '@/server/db/database';
import type { RequestService } from '@/server/platform/requests/request-service';
import { textsOf } from '../pack-editor';
import { listNodes } from '../status/node-status-queries';
import {
  findHostDefinitions,
  findNodesWithHostPacks,
  findScopeReports,
} from './host-definition-queries';

export interface DraftValidationDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly requests: RequestService;
  readonly validateDeployment: ValidateDeployment;
}

export interface DraftFaults {
  /** The errors that the draft introduces. */
  readonly faults: readonly string[];
  /** Errors that are already deployed. They do not block it. */
  readonly storedFaults: readonly string[];
  readonly warnings: readonly string[];
}

export const NO_FAULTS: DraftFaults = { faults: [], storedFaults: [], warnings: [] };

/**
 * Validates a scope's files as they would be after a draft.
 * @param draft without secrets, since an error may quote a value
 */
export async function validateDraft(
  { database, clock, requests, validateDeployment }: DraftValidationDeps,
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
  const reported = await findHostDefinitions(database);
  let hosts = { ...NO_HOST_DEFINITIONS, ...reported };
  const validate = (
    files: readonly PackFileText[],
    assumptions: Pick<HostDefinitions, 'assumed' | 'scope'> = {},
  ): Promise<PackFindings> =>
    validateDeployment({
      ...(global ? { global, zone: files } : { global: files }),
      hosts: { ...hosts, ...assumptions },
      codeFiles,
    });

  let found = await validate(after);
  // A host that enrols later may supply a reference, and nodes do not report their templates.
  const assumed: HostDefinitionKind[] =
    hosts.packs.length > 0 ? ['references', 'templates'] : ['references'];
  if (found.faults.some((fault) => unknownFunctionOf(fault) !== undefined)) {
    const { functions, isComplete } = await requestFunctions(database, requests);
    hosts = { ...hosts, functions };
    if (!isComplete) assumed.push('functions');
    if (functions.length > 0) found = await validate(after);
  }
  const warnings = found.warnings.filter((warning) => touched.has(warning.split(':', 1)[0] ?? ''));
  if (found.faults.length === 0) return { ...NO_FAULTS, warnings };
  const nodeIds = (await listNodes(database, scope, clock.wallMs())).map(({ nodeId }) => nodeId);
  if (reported === undefined || nodeIds.length === 0)
    assumed.push('functions', 'packs', 'templates', 'additions');
  const assumptions = { assumed, scope: await findScopeReports(database, nodeIds) };
  const certain = (await validate(after, assumptions)).faults;
  const added = without(found.faults, (await validate(before)).faults);
  return {
    faults:
      certain.length === 0 ? [] : without(certain, (await validate(before, assumptions)).faults),
    storedFaults: without(found.faults, added),
    warnings: [
      ...without(added, certain).map(
        (fault) => `${fault} Correct the name, unless it is installed on the hosts.`,
      ),
      ...warnings,
    ],
  };
}

function without(faults: readonly string[], others: readonly string[]): string[] {
  const identities = new Set(others.map(identityOf));
  return faults.filter((fault) => !identities.has(identityOf(fault)));
}

async function filesOf(database: Database, scope: string): Promise<PackFileText[]> {
  const { texts } = await textsOf(database, scope);
  return withoutMonitors([...texts].map(([path, text]) => ({ path, text })));
}

/** The list is incomplete if a node does not respond. */
async function requestFunctions(
  database: Database,
  { ask }: RequestService,
): Promise<{ functions: string[]; isComplete: boolean }> {
  const nodeIds = await findNodesWithHostPacks(database);
  const responses = await Promise.allSettled(nodeIds.map((id) => ask(id, { ask: 'functions' })));
  const functions = responses.flatMap((response) =>
    response.status === 'fulfilled'
      ? (reportedFunctions.safeParse(response.value).data ?? []).map(({ name }) => name)
      : [],
  );
  return { functions, isComplete: responses.every(({ status }) => status === 'fulfilled') };
}

/** Without the position and the suggestion, which an unrelated edit can change. */
function identityOf(fault: string): string {
  return fault.replace(/:\d+:\d+|, entry \d+|; (?:did you mean|expected one of)\b.*|\.$/gis, '');
}
