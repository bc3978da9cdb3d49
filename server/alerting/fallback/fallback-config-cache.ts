import { hostname } from 'node:os';
import { routesOrDefault } from '@/common/alerting/alert-route';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { bytesOf, notificationStateOf } from '@/common/node/delivery/notification-state';
import {
  FALLBACK_CONFIG_MAX,
  type FallbackConfig,
  type PushedChannel,
} from '@/common/protocol/fallback-config';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { Database } from '@/server/db/database';
import { SharedRead } from '@/server/db/shared-read';
import type { Bus } from '@/server/platform/live/bus';
import { findFleetRoles } from '../alert-settings-store';
import { listChannels } from '../channels/channel-store';
import { decryptChannel } from '../channels/channel-values';
import { readSavedAlerts } from '../incidents/incident-store';
import { markUndelivered } from '../incidents/notification-queries';
import { listRoutes } from '../route-store';
import { findSilences } from '../silences/silence-store';
import { withFallbackLogs } from './merge-fallback-log';
import { findAgentsWithout, findAnnouncer, findNotifiers, findStandalone } from './notifier-store';
import { withResolvedRotas } from './resolved-rotas';

export interface FallbackConfigCacheDeps {
  readonly database: Database;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  readonly seal: SecretCipher;
  /** The server's name in notifications. */
  readonly sourceName: string;
}

type Plan = Omit<FallbackConfig, 'told'>;

interface SerialisedConfig {
  readonly config: FallbackConfig;
  /** Equal for equal configurations. */
  readonly text: string;
}

/** Only notifiers receive channel secrets. */
export type FallbackConfigOf = (nodeId: string) => SerialisedConfig;

interface Edition {
  /** The zone of each notifier. */
  readonly notifiers: ReadonlyMap<string, string>;
  /** Notifiers that do not know items, and would report their alerts as recovered. */
  readonly olderIds: ReadonlySet<string>;
  /** Notifiers that do not know rotas. */
  readonly rotalessIds: ReadonlySet<string>;
  /** Each receives only its own alerts, or all of them would send the same pending message. */
  readonly standaloneIds: ReadonlySet<string>;
  /** The nodes that have alerts in `saved`. */
  readonly alertedIds: ReadonlySet<string | null>;
  readonly plan: Plan;
  /** The plan's routes for them. */
  readonly resolvedRoutes: Plan['routes'];
  readonly saved: SavedAlerts;
  /** Filled on demand, apart for older agents. The key `undefined` is for nodes that do not notify. */
  readonly byZone: Map<string | undefined, SerialisedConfig>;
  /** The minimum delay before the next read. */
  readonly restMs: number;
}

/**
 * Each connecting node requests a rebuild, which scans all nodes. In large fleets, requests within
 * this delay share one rebuild. Fleets under 100 nodes never wait.
 */
const REST_MS_PER_HUNDRED_NODES = 50;

/** Agent frames are limited to a megabyte. Omitted notifications may be sent again. */
const PART_BYTES_MAX = {
  channels: 200_000,
  routes: 100_000,
  silences: 150_000,
  roles: 150_000,
  told: 300_000,
} as const;

/** Reads the fallback configuration once for all agents. */
export class FallbackConfigCache {
  readonly #deps: FallbackConfigCacheDeps;
  readonly #editions: SharedRead<Edition>;

  constructor(deps: FallbackConfigCacheDeps) {
    this.#deps = deps;
    this.#editions = new SharedRead({
      clock: deps.clock,
      read: () => this.#compose(),
      restMsAfter: ({ restMs }) => restMs,
    });
  }

  /** @param sinceMs the result must have been read after this time */
  async read(sinceMs: number): Promise<FallbackConfigOf> {
    const edition = await this.#editions.since(sinceMs);
    return (nodeId) => {
      const zone = edition.notifiers.get(nodeId);
      const hasItems = !edition.olderIds.has(nodeId);
      const hasRotas = !edition.rotalessIds.has(nodeId);
      const ownerId = ownerIdOf(edition, nodeId);
      const key = zone && `${zone} ${hasItems} ${hasRotas} ${ownerId}`;
      const known = edition.byZone.get(key);
      if (known !== undefined) return known;
      const config = configIn(edition, zone, { hasItems, hasRotas, ownerId });
      const written = { config, text: JSON.stringify(config) };
      edition.byZone.set(key, written);
      return written;
    };
  }

  async #compose(): Promise<Edition> {
    const { database, clock, sourceName } = this.#deps;
    const channels = fitting(await this.#channels(), 'channels');
    const routes = routesOrDefault(
      (await listRoutes(database)).map(({ route }) => route),
      channels.map(({ id }) => id),
    );
    const silences = await findSilences(database, clock.wallMs());
    const own = silences.map(({ createdById: _, formerly: __, ...silence }) => silence);
    const roles = await findFleetRoles(database);
    const fittingRoles = fitting(roles, 'roles');
    const notifiers = await findNotifiers(database);
    const saved = await withFallbackLogs(
      database,
      async (settledIds) => markUndelivered(database, await readSavedAlerts(database, settledIds)),
      clock.wallMs(),
    );
    const subjects = saved.incidents.flatMap((incident) => incident.subjects);
    return {
      notifiers,
      standaloneIds: await findStandalone(database),
      alertedIds: new Set(subjects.map(({ condition }) => condition.nodeId)),
      olderIds: await findAgentsWithout(database, [...notifiers.keys()], 'check-items'),
      rotalessIds: await findAgentsWithout(database, [...notifiers.keys()], 'rotas'),
      resolvedRoutes: fitting(
        withResolvedRotas(
          routes,
          channels.map(({ id }) => id),
          clock.wallMs(),
        ),
        'routes',
      ),
      plan: {
        announcerId: await findAnnouncer(database, [...notifiers.keys()], hostname()),
        sourceName,
        routes: fitting(routes, 'routes'),
        silences: fitting(own, 'silences'),
        channels,
        // A role with missing nodes would inhibit too many alerts.
        roles: fittingRoles.length === roles.length ? fittingRoles : [],
      },
      saved,
      byZone: new Map(),
      restMs: Math.floor((await database.prisma.node.count()) / 100) * REST_MS_PER_HUNDRED_NODES,
    };
  }

  async #channels(): Promise<readonly PushedChannel[]> {
    const { database, seal, log } = this.#deps;
    const channels = (await listChannels(database)).filter(({ isOn }) => isOn);
    return channels.flatMap((channel) => {
      const { id, name, terms } = channel;
      try {
        return [{ id, name, terms, ...decryptChannel(seal, channel) }];
      } catch (error) {
        log.warn('agents cannot use a channel', { channel: name, reason: messageOf(error) });
        return [];
      }
    });
  }
}

/** Undefined for an agent that gossips. Standalone ones without alerts share the empty ID. */
function ownerIdOf(edition: Edition, nodeId: string): string | undefined {
  const { standaloneIds, alertedIds, plan } = edition;
  if (!standaloneIds.has(nodeId)) return undefined;
  return alertedIds.has(nodeId) || plan.announcerId === nodeId ? nodeId : '';
}

interface Recipient {
  readonly hasItems: boolean;
  readonly hasRotas: boolean;
  readonly ownerId: string | undefined;
}

function configIn(
  { plan, resolvedRoutes, saved }: Edition,
  zone: string | undefined,
  { hasItems, hasRotas, ownerId }: Recipient,
): FallbackConfig {
  if (zone !== undefined) {
    return {
      ...plan,
      routes: hasRotas ? plan.routes : resolvedRoutes,
      told: notificationStateOf(
        saved,
        (one) =>
          one.zone === zone &&
          (hasItems || one.item === undefined) &&
          (ownerId === undefined || ownerId === (one.nodeId ?? plan.announcerId)),
        PART_BYTES_MAX.told,
      ),
    };
  }
  const { sourceName } = plan;
  return { sourceName, routes: [], silences: [], channels: [], roles: [], told: NOTHING_SAVED };
}

/** Truncates the list to the agent's limit. */
function fitting<Item>(items: readonly Item[], part: keyof typeof FALLBACK_CONFIG_MAX): Item[] {
  let bytes = 0;
  return items.slice(0, FALLBACK_CONFIG_MAX[part]).filter((item) => {
    bytes += bytesOf(item);
    return bytes <= PART_BYTES_MAX[part];
  });
}
