import { type AlertRoute, channelTerms } from '@/common/alerting/alert-route';
import { type ChannelSettings, describeChannel } from '@/common/alerting/channels/channel-settings';
import { AppError, messageOf } from '@/common/base/errors';
import type { ImportedChannel } from '@/common/monitoring/monitor-view';
import {
  type ChannelServiceDeps,
  createChannelService,
} from '@/server/alerting/channels/channel-service';
import { createRouteService } from '@/server/alerting/route-service';
import { listRoutes, lockRoutes } from '@/server/alerting/route-store';
import type { Actor } from '@/server/platform/actor';
import { authorise } from '@/server/platform/policy';
import { type Rehearsal, rehearsable } from '@/server/platform/rehearsable';
import { currentRoutes, planRoutes } from './import-routes';
import type { PlannedMonitor } from './plan-export';
import type { ExportedChannel, ToolExport } from './tool-export';

interface ChannelImport extends Rehearsal {
  readonly source: ToolExport;
  readonly monitors: readonly PlannedMonitor[];
  readonly by: Actor;
}

export interface ChannelResult {
  readonly channels: readonly ImportedChannel[];
  /** All routes after the import, or the default ones. */
  readonly routes: readonly AlertRoute[];
}

const FOR_ALL =
  'It receives all alerts, also of nodes and other monitors, because there was no channel yet. Change this under Alerts → Routing.';
/** Leaves room for a suffix within the limit of 64. */
const NAME_LENGTH_MAX = 48;

/** Adds channels, and routes that send each monitor to the channels that it had. All or nothing. */
export async function importChannels(
  deps: ChannelServiceDeps,
  request: ChannelImport,
): Promise<ChannelResult> {
  const { channels } = request.source;
  const refusal = refusalOf(request.by, deps.clock.wallMs());
  if (refusal === undefined && channels.length > 0)
    return rehearsable(deps, request, (within) => addAll({ ...deps, ...within }, request));
  return {
    channels: channels.map(({ name }) => unsupported(name, refusal ?? '')),
    routes: await currentRoutes(deps.database),
  };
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

async function addAll(deps: ChannelServiceDeps, request: ChannelImport): Promise<ChannelResult> {
  const { source, monitors, by } = request;
  await lockRoutes(deps.database);
  const hasRoutes = (await listRoutes(deps.database)).length > 0;
  const current = await currentRoutes(deps.database);
  const names = new Set<string>();
  const added = [];
  for (const channel of source.channels)
    added.push({ channel, ...(await addChannel(deps, distinct(channel, names), request)) });
  const plans = planRoutes(
    added.flatMap(({ channel, id, result }) =>
      id === undefined ? [] : { ...channel, channelId: id, name: `${source.tool}: ${result.name}` },
    ),
    monitors,
    current,
  );
  const routes = [...plans.values()]
    .sort((one, other) => Number(one.isForAll) - Number(other.isForAll))
    .flatMap((plan) => plan.routes);
  // The first route ends the default, by which the existing channels receive every alert.
  const isChanged = routes.length > 0 || added.some(({ result }) => result.outcome === 'add');
  if (isChanged) await prepend(deps, [...routes, ...(hasRoutes ? [] : current)], by);
  return {
    channels: added.map(({ channel, result }) => {
      const { routed = 0, isForAll = false } = plans.get(channel.id) ?? {};
      return { ...result, routed, notes: [...(isForAll ? [FOR_ALL] : []), ...result.notes] };
    }),
    routes: await currentRoutes(deps.database),
  };
}

/** Names are unique here. */
function distinct(channel: ExportedChannel, names: Set<string>): ExportedChannel {
  const short = channel.name.slice(0, NAME_LENGTH_MAX).trim();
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
