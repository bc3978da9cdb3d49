import { isDeepStrictEqual } from 'node:util';
import { type AlertRoute, channelTerms } from '@/common/alerting/alert-route';
import { type ChannelSettings, describeChannel } from '@/common/alerting/channels/channel-settings';
import { AppError, messageOf } from '@/common/base/errors';
import type { ImportedChannel } from '@/common/monitoring/monitor-view';
import {
  type ChannelServiceDeps,
  createChannelService,
} from '@/server/alerting/channels/channel-service';
import { listChannels } from '@/server/alerting/channels/channel-store';
import { tryDecryptChannel } from '@/server/alerting/channels/channel-values';
import { createRouteService } from '@/server/alerting/route-service';
import { listRoutes, lockRoutes } from '@/server/alerting/route-store';
import type { Actor } from '@/server/platform/actor';
import { authorise } from '@/server/platform/policy';
import { type Rehearsal, rehearsable } from '@/server/platform/rehearsable';
import { currentRoutes, isRouted, planRoutes } from './import-routes';
import type { PlannedMonitor } from './plan-export';
import { type ExportedChannel, nameOf, type ToolExport } from './tool-export';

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

interface KnownChannel {
  readonly id: string;
  readonly name: string;
  readonly kind: string;
  readonly settings: ChannelSettings | undefined;
}

/** The configuration before the import. */
interface Existing {
  readonly stored: readonly KnownChannel[];
  readonly routes: readonly AlertRoute[];
  /** Also has the names of the added channels. */
  readonly names: Set<string>;
}

const FOR_ALL =
  'It receives all alerts, also of nodes and other monitors, because there was no channel yet. Change this under Alerts → Routing.';
const DIFFERS = 'Its destination or settings differ, and stay as they are here.';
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
  const stored = (await listChannels(deps.database)).map(
    (channel): KnownChannel => ({
      ...channel,
      settings: tryDecryptChannel(deps.seal, channel),
    }),
  );
  const existing = { stored, routes: current, names: new Set(stored.map(({ name }) => name)) };
  const added = [];
  for (const channel of source.channels)
    added.push({
      channel,
      ...(await addChannel(deps, distinct(channel, names), existing, request)),
    });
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
  // They continue to the existing routes, so nobody is notified less than before.
  if (isChanged)
    await createRouteService(deps).prepend([...routes, ...(hasRoutes ? [] : current)], by);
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
  const short = nameOf(channel.name, NAME_LENGTH_MAX) || `Notification ${channel.id}`;
  const name = names.has(short) ? `${short} (${channel.id})` : short;
  names.add(name);
  return { ...channel, name };
}

async function addChannel(
  deps: ChannelServiceDeps,
  channel: ExportedChannel,
  existing: Existing,
  { by, monitors }: ChannelImport,
): Promise<{ id?: string; result: ImportedChannel }> {
  const notes: string[] = [];
  let settings: ChannelSettings;
  try {
    settings = channel.convert(notes);
  } catch (error) {
    return { result: unsupported(channel.name, messageOf(error)) };
  }
  const result = { target: describeChannel(settings), routed: 0, error: '' };
  const own = monitors.filter(({ channelIds }) => channelIds.includes(channel.id));
  const same = findImported(channel.name, settings, own, existing);
  if (same !== undefined) {
    const target = same.settings ? describeChannel(same.settings) : '';
    const differences = isDeepStrictEqual(same.settings, settings) ? [] : [DIFFERS];
    return {
      id: same.id,
      result: { ...result, name: same.name, target, outcome: 'exists', notes: differences },
    };
  }
  const name = unusedName(channel.name, settings.kind, existing);
  if (name !== channel.name)
    notes.push(`It is renamed, because "${channel.name}" has other settings here.`);
  existing.names.add(name);
  const edit = { name, ...settings, terms: channelTerms.parse({}), isOn: true };
  const { id } = await createChannelService(deps).save(edit, by);
  return { id, result: { ...result, name, outcome: 'add', notes } };
}

/**
 * A name alone identifies no channel, because Kuma suggests the same one in each installation. A
 * channel that was edited or renamed here is recognised by receiving the imported monitors.
 */
function findImported(
  name: string,
  settings: ChannelSettings,
  monitors: readonly PlannedMonitor[],
  { stored, routes }: Existing,
): KnownChannel | undefined {
  const lines = monitors.map(({ line }) => line).filter(({ definition }) => definition !== null);
  const imported = lines.filter(({ outcome }) => outcome === 'exists');
  const receives = ({ id }: KnownChannel): boolean =>
    imported.every((line) => isRouted(routes, line.name, id));
  const isEqual = (one: KnownChannel): boolean => isDeepStrictEqual(one.settings, settings);
  const named = stored
    .filter(
      (one) =>
        one.kind === settings.kind && [one.name, one.name.replace(/ \(\w+\)$/, '')].includes(name),
    )
    .sort((one, other) => one.name.length - other.name.length);
  return (
    named.find(isEqual) ??
    stored.find((one) => imported.length > 0 && isEqual(one) && receives(one)) ??
    named.findLast((one) => imported.length === lines.length && receives(one))
  );
}

function unusedName(wanted: string, kind: string, { names, stored }: Existing): string {
  const isOfOtherKind = stored.some((one) => one.name === wanted && one.kind !== kind);
  let name = isOfOtherKind ? `${wanted} (${kind})` : wanted;
  for (let suffix = 2; names.has(name); suffix++) name = `${wanted} (${suffix})`;
  return name;
}
