import { z } from 'zod';
import { findEndpoints, Listeners } from '@/agent/collectors/sockets/listeners';
import type { CollectorParameters } from '../define-collector';
import type { Host } from '../host';
import { processesOf } from './running-programs';
import { recallService, unitOf } from './service-memory';
import type { ServiceContext } from './service-presence';

/** The instance that the collectors of a pack follow. */
const instance = z.object({
  port: z.number(),
  /** Absent until an instance has been seen; empty if its unit is unknown. */
  unit: z.string().optional(),
});
type Instance = z.output<typeof instance>;

const READING_AGE_MS = 60_000;
/** While the port is closed, as during a restart. */
const RETRY_MS = 5_000;

const listenersByHost = new WeakMap<Host, Map<string, Listeners>>();
/** A rejected login is remembered by the identity of the parameters. */
const lastMoved = new WeakMap<CollectorParameters, CollectorParameters>();

/**
 * Replaces a service's default port with the one that discovery finds. It follows only the system
 * service that it followed before, so that a second instance cannot hide the failure of the first.
 */
export async function withFoundPort(context: ServiceContext): Promise<CollectorParameters> {
  const { parameters, memory } = context;
  if (parameters.defaultPort === undefined) return parameters;
  const { pack, name } = parameters.defaultPort;
  const key = `port:${pack}`;
  const standard = parameters.whole(name);
  const state = recallService(memory, pack)?.state;
  // An earlier version saw the service on the default port, and did not record its unit.
  const known = memory.get(key, instance) ?? {
    port: standard,
    ...(state === 'seen' && { unit: '' }),
  };
  const found = await findInstance(context, pack, standard, known.port);
  const isSame = known.unit === undefined || known.unit === found?.unit || state === 'forgotten';
  const isFollowed = found !== undefined && (found.port === standard || (isSame && found.unit));
  const { port, unit } = isFollowed ? found : known;
  memory.set(key, { port, unit });
  if (port === standard) return parameters;
  const last = lastMoved.get(parameters);
  if (last?.whole(name) === port) return last;
  const whole = (asked: string): number => (asked === name ? port : parameters.whole(asked));
  const moved = { ...parameters, whole };
  lastMoved.set(parameters, moved);
  return moved;
}

async function findInstance(
  { host, parameters }: ServiceContext,
  pack: string,
  standard: number,
  lastPort: number,
): Promise<Instance | undefined> {
  const { programs = [], units = [] } = parameters.service ?? {};
  if (host.platform !== 'linux' || processesOf(host, programs).length === 0) return undefined;
  const read = async (ageMsMax: number) =>
    (await listenersOf(host, pack)
      .read({ programs, mark: '', ageMsMax })
      .catch(() => undefined)) ?? [];
  const recent = await read(READING_AGE_MS);
  const all = recent.some(({ port }) => port === lastPort) ? recent : await read(RETRY_MS);
  const port = findEndpoints(all, { ports: [standard], programs })[0]?.port;
  const pid = all.find((listener) => listener.port === port)?.pid;
  const group = pid && host.tryText(`/proc/${pid}/cgroup`);
  // The reading may be older than the process's exit.
  if (port === undefined || !group) return undefined;
  const unit = /\/(?:([^/\n]+)\.service|openrc\.([^/\n]+))$/m.exec(group)?.slice(1).join('') ?? '';
  return { port, unit: units.map(unitOf).includes(unitOf(unit)) ? unit : '' };
}

function listenersOf(host: Host, pack: string): Listeners {
  const byPack = listenersByHost.get(host) ?? new Map<string, Listeners>();
  const listeners = byPack.get(pack) ?? new Listeners(host);
  listenersByHost.set(host, byPack.set(pack, listeners));
  return listeners;
}
