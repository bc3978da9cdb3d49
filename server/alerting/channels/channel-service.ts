import { randomUUID } from 'node:crypto';
import { mayActAs } from '@/common/admin/user';
import type { MessageSource } from '@/common/alerting/alert-message';
import { channelsOf } from '@/common/alerting/alert-route';
import type { ChannelEdit, ChannelRow } from '@/common/alerting/channel';
import { CHANNEL_KIND_NAMES } from '@/common/alerting/channels/channel-kind';
import { describeChannel, withoutSecrets } from '@/common/alerting/channels/channel-settings';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { ChannelSender } from '@/common/node/delivery/channel-sender';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { Sql, Transactional } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import type { HeartbeatSender } from '../heartbeat';
import { listRoutes, lockRoutes, type StoredRoute } from '../route-store';
import {
  findChannel,
  forgetDelivery,
  listChannels,
  recordDelivery,
  removeChannel,
  type StoredChannel,
  saveChannel,
} from './channel-store';
import { channelTests } from './channel-test';
import { editedChannel, encryptChannel, missingChannel, tryDecryptChannel } from './channel-values';
import {
  countQueued,
  countQueuedAlerts,
  deliveriesOfChannel,
  dropQueued,
  retryQueuedNow,
} from './delivery-store';
import { PassedTests } from './passed-tests';
import { dropThreads } from './thread-store';
import { countWithheld } from './withheld-queries';

export interface ChannelServiceDeps {
  readonly database: Transactional;
  readonly entries: TimelineStore;
  readonly audit: AuditService;
  readonly bus: Pick<Bus, 'publish'>;
  readonly clock: Clock;
  readonly seal: SecretCipher;
  readonly courier: ChannelSender;
  readonly source: MessageSource;
  readonly heartbeat: HeartbeatSender;
}

const CHANNELS_MAX = 200;

/** Manages notification channels. Secrets are write-only. */
export function createChannelService(deps: ChannelServiceDeps) {
  const { database, seal } = deps;
  const passed = new PassedTests();
  return {
    /** URLs and arguments can be credentials, so only users who may edit them see them. */
    async list(by: Actor): Promise<readonly ChannelRow[]> {
      const mayChange = mayActAs(by.user, 'admin');
      const [channels, waiting, waitingAlerts, withheld, routes] = await Promise.all([
        listChannels(database),
        countQueued(database),
        countQueuedAlerts(database),
        countWithheld(database),
        listRoutes(database),
      ]);
      return channels.map((channel) => ({
        ...channelRow(seal, channel),
        ...(mayChange ? {} : { values: {} }),
        waiting: waiting.get(channel.id) ?? 0,
        waitingAlerts: waitingAlerts.get(channel.id) ?? 0,
        withheld: withheld.get(channel.id) ?? null,
        routes: routesTo(routes, channel.id, deps.clock.wallMs()),
        isDefault: routes.length === 0,
      }));
    },

    deliveries: (id: string) => deliveriesOfChannel(database, id),

    heartbeat: () => deps.heartbeat.show(),

    ...channelChanges(deps, passed),
    ...channelTests(deps, passed),
  };
}

function channelChanges(deps: ChannelServiceDeps, passed: PassedTests) {
  const { database, audit, bus, clock, seal, heartbeat } = deps;
  const changed = (id: string) => bus.publish({ kind: 'alerts', what: 'settings', id });

  return {
    /** @throws {AppError} INVALID with the reason; NOT_FOUND; CONFLICT for a duplicate name */
    async save(edit: ChannelEdit, by: Actor): Promise<{ readonly id: string }> {
      const id = edit.id ?? randomUUID();
      const { name, kind, terms, isOn } = edit;
      const nowMs = clock.wallMs();
      await database.transaction(async (sql) => {
        await lockRoutes(sql);
        const others = (await listChannels(sql)).filter((one) => one.id !== id);
        checkName(name, others);
        const { before, settings } = await editedChannel(sql, seal, edit);
        const sealed = encryptChannel(seal, id, settings);
        await saveChannel(sql, { id, name, kind, sealed, terms, isOn }, nowMs);
        const former = before && tryDecryptChannel(seal, before);
        const isElsewhere =
          former === undefined || describeChannel(former) !== describeChannel(settings);
        if (isElsewhere) await forgetDestination(sql, id);
        await creditTest(sql, id, passed.find(settings));
        await retryQueuedNow(sql, id, nowMs);
        await audit.record(sql, {
          by,
          action: 'channel.save',
          target: `channel:${id}`,
          targetName: name,
          before: before === undefined ? undefined : shown(seal, before),
          after: { name, terms, isOn, ...withoutSecrets(settings) },
        });
      });
      changed(id);
      return { id };
    },

    /** @throws {AppError} NOT_FOUND; CONFLICT while a route uses it */
    async remove(id: string, by: Actor): Promise<void> {
      await database.transaction(async (sql) => {
        await lockRoutes(sql);
        const channel = await findChannel(sql, id);
        if (channel === undefined) throw missingChannel(id);
        const [route] = routesTo(await listRoutes(sql), id, clock.wallMs());
        if (route !== undefined) {
          throw new AppError(
            'CONFLICT',
            `Route “${route}” uses this channel. Change the route first.`,
          );
        }
        await removeChannel(sql, id);
        await dropThreads(sql, id);
        const reason = 'the channel was removed';
        await dropQueued(sql, id, { reason, nowMs: clock.wallMs() });
        const target = { target: `channel:${id}`, targetName: channel.name };
        const before = shown(seal, channel);
        await audit.record(sql, { by, action: 'channel.remove', ...target, before });
      });
      changed(id);
    },

    /** @param url empty for none */
    async setHeartbeat(url: string, by: Actor): Promise<void> {
      await database.transaction(async (sql) => {
        await heartbeat.save(sql, url);
        const after = { host: url === '' ? null : new URL(url).host };
        await audit.record(sql, {
          by,
          action: 'heartbeat.save',
          target: 'alerts:heartbeat',
          after,
        });
      });
    },
  };
}

async function forgetDestination(sql: Sql, id: string): Promise<void> {
  await dropThreads(sql, id);
  await forgetDelivery(sql, id);
}

/** A test of the saved settings counts as the first delivery. It does not end a later failure. */
async function creditTest(sql: Sql, id: string, testedMs: number | undefined): Promise<void> {
  if (testedMs === undefined) return;
  const channel = await findChannel(sql, id);
  if (channel?.deliveredMs === null && channel.trouble === null)
    await recordDelivery(sql, id, testedMs);
}

function channelRow(seal: SecretCipher, channel: StoredChannel) {
  const { id, name, terms, isOn, trouble, deliveredMs } = channel;
  const settings = tryDecryptChannel(seal, channel);
  const kind = CHANNEL_KIND_NAMES.find((one) => one === channel.kind) ?? 'webhook';
  const own =
    settings === undefined
      ? { kind, target: '', values: {}, secrets: [] }
      : { ...withoutSecrets(settings), target: describeChannel(settings) };
  return { id, name, terms, isOn, trouble, deliveredMs, ...own };
}

/** For the audit log. */
function shown(seal: SecretCipher, channel: StoredChannel) {
  const { name, terms, isOn, kind, values, secrets } = channelRow(seal, channel);
  return { name, terms, isOn, kind, values, secrets };
}

function routesTo(
  routes: readonly StoredRoute[],
  channelId: string,
  nowMs: number,
): readonly string[] {
  return routes
    .filter(({ route }) => route.steps.some((step) => channelsOf(step, nowMs).includes(channelId)))
    .map(({ route }) => route.name);
}

function checkName(name: string, others: readonly StoredChannel[]): void {
  if (others.length >= CHANNELS_MAX) {
    throw new AppError('CONFLICT', `Limit of ${CHANNELS_MAX} channels reached.`);
  }
  if (others.every((one) => one.name !== name)) return;
  throw new AppError('CONFLICT', `Channel “${name}” already exists.`);
}
