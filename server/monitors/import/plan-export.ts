import { AppError, messageOf } from '@/common/base/errors';
import { type MonitorDefinition, monitorWarnings } from '@/common/monitoring/monitor';
import { secretValues } from '@/common/monitoring/monitor-input';
import { MONITORS_MAX } from '@/common/monitoring/monitor-path';
import type { ImportedLine } from '@/common/monitoring/monitor-view';
import type { ProbeSecrets } from '@/common/monitoring/probe-secrets';
import { hashOfImportedToken } from '../imported-token';
import { differingKey, enteredDefinition, ImportNames, type NamedDefinition } from './import-names';
import { withProbingNode } from './local-targets';
import { type ExportedMonitor, type MonitorDraft, nameOf } from './tool-export';

export interface PlannedMonitor {
  readonly line: ImportedLine;
  readonly secrets: ProbeSecrets;
  readonly channelIds: readonly number[];
}

const TITLE_LENGTH_MAX = 190;
const WITHOUT_URL =
  'The heartbeat of this name does not accept the former URL. To import that URL, rename or remove the heartbeat.';

/**
 * Validates and names the monitors of another tool. Those that cannot be carried over do not block
 * the others, and existing ones are never changed.
 * @param onlyNode the node that can probe, if there is exactly one
 * @throws {AppError} INVALID if they would exceed the limit
 */
export function* planExport(
  monitors: readonly ExportedMonitor[],
  existing: readonly NamedDefinition[],
  onlyNode?: string,
): Generator<PlannedMonitor> {
  const tooMany = new AppError(
    'INVALID',
    `Nothing was imported. These ${monitors.length} monitors and the ${existing.length} existing ones exceed the limit of ${MONITORS_MAX}.`,
  );
  if (monitors.length > 2 * MONITORS_MAX) throw tooMany;
  const [names, exported] = [new ImportNames(existing), new ImportNames([])];
  const plan = (monitor: ExportedMonitor): PlannedMonitor => {
    const draft: MonitorDraft = { notes: [], secrets: {} };
    const { line, title, channelIds } = monitor;
    try {
      const definition = distinctDefinition(monitor, draft, exported, onlyNode);
      const outcome = outcomeOf(definition, draft, names);
      return { line: { line, title, error: '', ...outcome }, secrets: draft.secrets, channelIds };
    } catch (error) {
      const refusal = { outcome: 'unsupported', name: '', definition: null } as const;
      return {
        line: { line, title, ...refusal, error: messageOf(error) },
        secrets: {},
        channelIds,
      };
    }
  };
  for (const monitor of monitors) yield plan(monitor);
  if (names.size > MONITORS_MAX) throw tooMany;
}

/** Two monitors of an export may have the same title and target, and differ in a keyword. */
function distinctDefinition(
  { line, title, convert }: ExportedMonitor,
  draft: MonitorDraft,
  exported: ImportNames,
  onlyNode: string | undefined,
): MonitorDefinition {
  const fields = withProbingNode(convert(draft), draft, onlyNode);
  if (!secretValues.safeParse(draft.secrets).success)
    throw new Error('one of its credentials has a control character, or is too long');
  const first = enteredDefinition({
    ...fields,
    title: nameOf(title, TITLE_LENGTH_MAX),
    ...(draft.token !== undefined && { imported_token: hashOfImportedToken(draft.token) }),
  });
  const twin = exported.find(first);
  if (twin !== undefined && first.type === 'heartbeat')
    throw new Error(`it has the same URL as "${twin.definition.title}"`);
  const definition = twin === undefined ? first : { ...first, title: `${first.title} (${line})` };
  exported.add(definition);
  return definition;
}

function outcomeOf(
  definition: MonitorDefinition,
  { notes }: MonitorDraft,
  names: ImportNames,
): Pick<ImportedLine, 'outcome' | 'name' | 'definition' | 'notes'> {
  const same = names.find(definition);
  if (same === undefined)
    return {
      outcome: 'add',
      name: names.add(definition),
      definition,
      notes: [...notes, ...monitorWarnings(definition)],
    };
  const key = differingKey(Object.keys(definition), definition, same.definition);
  const differences = key === undefined ? [] : [`Its ${key} differs, and stays as it is here.`];
  if (differingKey(['imported_token'], definition, same.definition) !== undefined)
    return { outcome: 'exists', ...same, notes: [WITHOUT_URL] };
  return { outcome: 'exists', ...same, notes: differences };
}
