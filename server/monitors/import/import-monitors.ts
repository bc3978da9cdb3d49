import { setImmediate } from 'node:timers/promises';
import { AppError, messageOf } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { KUMA_COPY_ADVICE } from '@/common/monitoring/import-limits';
import type { ImportedLine, MonitorImport } from '@/common/monitoring/monitor-view';
import type { ChannelServiceDeps } from '@/server/alerting/channels/channel-service';
import type { Actor } from '@/server/platform/actor';
import type { DeployedMonitors } from '../deployed-monitors';
import type { MonitorSecrets, NamedMonitor } from '../monitor-secrets';
import { findProbingNodes } from '../probing-node-queries';
import { type ChannelResult, importChannels } from './import-channels';
import { notificationTest } from './import-routes';
import { type PlannedMonitor, planExport } from './plan-export';
import { planImport } from './plan-import';
import { readExport } from './read-export';
import type { ToolExport } from './tool-export';

export interface ImportDeps {
  readonly deployed: DeployedMonitors;
  readonly monitorSecrets: MonitorSecrets;
  readonly channelDeps: ChannelServiceDeps;
}

interface ImportRequest {
  readonly text: string;
  readonly isDryRun: boolean;
  readonly by: Actor;
  /** Writes the monitors as one revision. */
  add(monitors: readonly NamedMonitor[]): Promise<{ readonly pending: string }>;
}

const ERRORS_SHOWN = 20;

/** Imports lines, CSV, or the export of another tool. */
export async function importMonitors(
  deps: ImportDeps,
  request: ImportRequest,
): Promise<MonitorImport> {
  const source = readExport(request.text);
  if (source !== undefined) return importExport(deps, source, request);
  const lines = planImport(request.text, await deps.deployed.list());
  if (lines.length === 0)
    throw new AppError('INVALID', 'No monitors found. Enter one target per line.');
  if (request.isDryRun) return { lines, pending: '' };
  const errors = lines.flatMap(({ line, error }) =>
    error === '' ? [] : `Line ${line}: ${error}.`,
  );
  if (errors.length > 0)
    throw new AppError(
      'INVALID',
      [
        `Nothing was imported. Invalid lines: ${errors.length}.`,
        ...errors.slice(0, ERRORS_SHOWN),
      ].join('\n'),
    );
  const { pending } = await request.add(lines.flatMap(addedBy));
  return { lines, pending };
}

function addedBy({ outcome, name, definition }: ImportedLine): NamedMonitor[] {
  return outcome === 'add' && definition !== null ? [{ name, definition }] : [];
}

async function importExport(
  { deployed, monitorSecrets, channelDeps }: ImportDeps,
  source: ToolExport,
  { isDryRun, by, add }: ImportRequest,
): Promise<MonitorImport> {
  if (source.monitors.length === 0)
    throw new AppError(
      'INVALID',
      source.tool === 'Healthchecks'
        ? 'The export has no checks. Use an API key of the project that has them.'
        : `The export has no monitors. ${KUMA_COPY_ADVICE}`,
    );
  const [existing, node] = [await deployed.listWithOriginals(), await onlyNode(channelDeps)];
  const monitors: PlannedMonitor[] = [];
  for (const monitor of planExport(source.monitors, existing, node)) {
    monitors.push(monitor);
    // Lets other requests run during a large import.
    await setImmediate();
  }
  // Whatever could refuse the channels does so before a monitor is added.
  const alerting = await importChannels(channelDeps, { source, monitors, by, isDryRun: true });
  await setImmediate();
  const result = resultOf(source, monitors, alerting);
  if (isDryRun) return result;
  // Secrets have no effect without their monitor, whose first probe starts at once.
  for (const { line, secrets } of monitors)
    for (const monitor of addedBy(line)) await monitorSecrets.save(monitor, secrets, by);
  const { pending } = await add(result.lines.flatMap(addedBy));
  await importChannels(channelDeps, { source, monitors, by, isDryRun }).catch((error: unknown) => {
    throw new AppError(
      'CONFLICT',
      `The monitors were imported, but not their channels: ${messageOf(error)} Import the file again.`,
    );
  });
  return { ...result, pending };
}

function resultOf(
  source: ToolExport,
  monitors: readonly PlannedMonitor[],
  { channels, routes }: ChannelResult,
): MonitorImport {
  const lines = monitors.map(({ line, channelIds }): ImportedLine => {
    const own = channels.filter((_, at) => channelIds.includes(source.channels[at]?.id ?? -1));
    const isLost = own.length > 0 && own.every(({ outcome }) => outcome === 'unsupported');
    const note = 'None of its notifications is carried over.';
    return isLost && line.outcome === 'add'
      ? { ...line, notes: [...(line.notes ?? []), note] }
      : line;
  });
  const notifiesAnyone = notificationTest(routes);
  const silent = lines.filter(({ name }) => name !== '' && !notifiesAnyone(name));
  const { length } = silent;
  const names = silent.slice(0, ERRORS_SHOWN).map(({ title }) => `"${title}"`);
  const routing = `Nobody would be notified about ${formatPlural(length, 'monitor')}: ${names.join(', ')}${length > names.length ? ' and more' : ''}. Add a channel or a route under Alerts.`;
  const notes = [...(length > 0 ? [routing] : []), ...source.notes];
  return { lines, pending: '', tool: source.tool, channels, notes };
}

/** The name of the node that can probe, if there is exactly one. */
async function onlyNode({ database, clock }: ChannelServiceDeps): Promise<string | undefined> {
  const [only, other] = await findProbingNodes(
    database,
    { nodes: [], group: '', probes: 2 },
    { capability: 'monitors', preferred: [], avoided: [] },
    clock.wallMs(),
  );
  return other === undefined ? only?.name : undefined;
}
