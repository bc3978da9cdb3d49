import { isEverything } from '@/common/alerting/alert-matcher';
import {
  type AlertRoute,
  alertRoute,
  channelTerms,
  routesOrDefault,
} from '@/common/alerting/alert-route';
import { type ChannelSettings, describeChannel } from '@/common/alerting/channels/channel-settings';
import { chunked } from '@/common/base/chunked';
import { AppError, messageOf } from '@/common/base/errors';
import type { ImportedChannel } from '@/common/monitoring/monitor-view';
import {
  type ChannelServiceDeps,
  createChannelService,
} from '@/server/alerting/channels/channel-service';
import { listChannels } from '@/server/alerting/channels/channel-store';
import { createRouteService } from '@/server/alerting/route-service';
import { listRoutes, lockRoutes } from '@/server/alerting/route-store';
import type { Actor } from '@/server/platform/actor';
import { authorise } from '@/server/platform/policy';
import { type Rehearsal, rehearsable } from '@/server/platform/rehearsable';
import type { PlannedMonitor } from './plan-export';
import type { ExportedChannel, ToolExport } from './tool-export';

interface ChannelImport extends Rehearsal {
  readonly source: ToolExport;
  readonly monitors: readonly PlannedMonitor[];
  readonly by: Actor;
}

/** The limits of a name and of a route's matcher. */
const NAME_LENGTH_MAX = 64;
const CHECKS_MAX = 100;
const ALL_MONITORS = 'monitors.*';

/** Adds channels, and routes that send each monitor to the channels that it had. All or nothing. */
export async function importChannels(
  deps: ChannelServiceDeps,
  request: ChannelImport,
): Promise<ImportedChannel[]> {
  const { channels } = request.source;
  if (channels.length === 0) return [];
  const refusal = refusalOf(request.by, deps.clock.wallMs());
  if (refusal !== undefined) return channels.map(({ name }) => unsupported(name, refusal));
  return rehearsable(deps, request, (within) => addAll({ ...deps, ...within }, request));
}

function refusalOf(by: Actor, nowMs: number): string | undefined {
  try {
    for (const path of ['channels.save', 'routes.save'])
      authorise({ role: 'admin' }, by, { path, type: 'mutation' }, nowMs);
    return undefined;
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return `${error.message} To add the channels, an admin can import the file again`;
  }
}

function unsupported(name: string, error: string): ImportedChannel {
  return { name, outcome: 'unsupported', target: '', routed: 0, notes: [], error };
}

async function addAll(
  deps: ChannelServiceDeps,
  request: ChannelImport,
): Promise<ImportedChannel[]> {
  const { database } = deps;
  const { source, by } = request;
  await lockRoutes(database);
  const stored = await listRoutes(database);
  const storedIds = (await listChannels(database)).map(({ id }) => id);
  const current = routesOrDefault(
    stored.map(({ route }) => route),
    storedIds,
  );
  const [results, added, names] = [[] as ImportedChannel[], [] as AlertRoute[], new Set<string>()];
  for (const channel of source.channels) {
    const { id, result } = await addChannel(deps, distinct(channel, names), request);
    if (id === undefined) {
      results.push(result);
      continue;
    }
    const monitors = monitorsOf(channel, request).filter((check) => !isRouted(current, id, check));
    const isForAll = channel.isDefault && monitors.length === monitorsOf(null, request).length;
    const checks = isForAll && monitors.length > 0 ? [ALL_MONITORS] : monitors;
    added.push(...routesOf(`${source.tool}: ${result.name}`, id, checks));
    results.push({ ...result, routed: monitors.length });
  }
  // The first route ends the default, by which the existing channels receive every alert.
  const isChanged = added.length > 0 || results.some(({ outcome }) => outcome === 'add');
  if (isChanged) await prepend(deps, [...added, ...(stored.length === 0 ? current : [])], by);
  return results;
}

/** Names are unique here, and at most 64 characters. */
function distinct(channel: ExportedChannel, names: Set<string>): ExportedChannel {
  const short = channel.name.slice(0, NAME_LENGTH_MAX - 16).trim();
  const name = names.has(short) ? `${short} (${channel.id})` : short;
  names.add(name);
  return { ...channel, name };
}

async function addChannel(
  deps: ChannelServiceDeps,
  channel: ExportedChannel,
  { by }: ChannelImport,
): Promise<{ id?: string; result: ImportedChannel }> {
  const notes: string[] = [];
  let settings: ChannelSettings;
  try {
    settings = channel.convert(notes);
  } catch (error) {
    return { result: unsupported(channel.name, messageOf(error)) };
  }
  const service = createChannelService(deps);
  const stored = await service.list(by);
  const isTaken = stored.some(({ name, kind }) => name === channel.name && kind !== settings.kind);
  const name = isTaken ? `${channel.name} (${settings.kind})` : channel.name;
  const result = { name, target: describeChannel(settings), routed: 0, error: '' };
  const same = stored.find((one) => one.name === name);
  if (same !== undefined) {
    const { id, target } = same;
    const differences = target === result.target ? [] : ['Its destination stays as it is here.'];
    return { id, result: { ...result, target, outcome: 'exists', notes: differences } };
  }
  const edit = { name, ...settings, terms: channelTerms.parse({}), isOn: true };
  return { id: (await service.save(edit, by)).id, result: { ...result, outcome: 'add', notes } };
}

/** The imported monitors as routes name them: those of a channel, or all. */
function monitorsOf(channel: ExportedChannel | null, { monitors }: ChannelImport): string[] {
  return monitors
    .filter(({ channelIds }) => channel === null || channelIds.includes(channel.id))
    .flatMap(({ line }) => (line.definition === null ? [] : `monitors.${line.name}`));
}

/** Whether a route always notifies the channel, and no earlier route can end the matching. */
function isRouted(routes: readonly AlertRoute[], channelId: string, check: string): boolean {
  for (const { matcher, hours, steps, goesOn } of routes) {
    const { checks } = matcher;
    if (checks.length > 0 && !checks.includes(check) && !checks.includes(ALL_MONITORS)) continue;
    const isCertain = hours === null && isEverything({ ...matcher, checks: [] });
    const isNotified = steps.some(
      ({ afterMs, channelIds, rota }) => afterMs === 0 && !rota && channelIds.includes(channelId),
    );
    if (isCertain && isNotified) return true;
    if (!goesOn) return false;
  }
  return false;
}

function routesOf(name: string, channelId: string, checks: readonly string[]): AlertRoute[] {
  // A route without checks would match every alert.
  if (checks.length === 0) return [];
  return chunked(checks, CHECKS_MAX).map((part) =>
    alertRoute.parse({
      name: name.slice(0, NAME_LENGTH_MAX),
      matcher: { checks: part },
      goesOn: true,
      steps: [{ afterMs: 0, channelIds: [channelId] }],
    }),
  );
}

/** They continue to the existing routes, so nobody is notified less than before. */
async function prepend(
  deps: ChannelServiceDeps,
  routes: readonly AlertRoute[],
  by: Actor,
): Promise<void> {
  if (routes.length === 0) return;
  const service = createRouteService(deps);
  const later = (await listRoutes(deps.database)).map(({ id }) => id);
  const ids: string[] = [];
  for (const route of routes) ids.push((await service.save(route, by)).id);
  await service.order([...ids, ...later], by);
}
