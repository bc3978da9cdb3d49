import type { Condition } from '@/common/alerting/alert';
import type { MessageSource } from '@/common/alerting/alert-message';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { AlertDispatcher, type DispatcherSettings } from '@/common/node/delivery/alert-dispatcher';
import type { ChannelSender } from '@/common/node/delivery/channel-sender';
import { notificationStateOf } from '@/common/node/delivery/notification-state';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { Database } from '@/server/db/database';
import type { Bus } from '@/server/platform/live/bus';
import { routeSettings } from './alert-settings-store';
import { listChannels } from './channels/channel-store';
import { decryptChannel } from './channels/channel-values';
import { mergeOwnLog } from './fallback/merge-fallback-log';
import { readSavedAlerts } from './incidents/incident-store';
import { listRoutes } from './route-store';
import { SERVER_FAILURE } from './server-failure';
import { findSilences } from './silences/silence-store';

export interface FailureNotifierDeps {
  readonly database: Database;
  readonly seal: SecretCipher;
  readonly courier: ChannelSender;
  readonly source: MessageSource;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}

/** Notifies of the server's own failure from memory, and stores that alert as soon as it can. */
export class FailureNotifier {
  readonly #deps: FailureNotifierDeps;
  #settings: DispatcherSettings | undefined;
  #dispatcher: AlertDispatcher | undefined;
  /** What an earlier run sent about a failure that continues. */
  #saved: SavedAlerts | undefined;
  #unstored: SavedAlerts | undefined;

  constructor(deps: FailureNotifierDeps) {
    this.#deps = deps;
  }

  /** Whether a channel has accepted the notification of the current failure. */
  get hasNotified(): boolean {
    return this.notifiedChannelIds.length > 0;
  }

  get notifiedChannelIds(): string[] {
    const logs = this.#dispatcher?.notificationLog.told ?? [];
    return logs.filter((one) => !one.isUndelivered).map(({ channelId }) => channelId);
  }

  /** Reads what it will need once the database has failed. */
  async prepare(): Promise<void> {
    const { database, clock, seal, source, log } = this.#deps;
    const channels = await listChannels(database);
    const places: Record<string, DispatcherSettings['places'][string]> = {};
    for (const channel of channels) {
      try {
        places[channel.id] = decryptChannel(seal, channel);
      } catch (error) {
        log.debug('cannot decrypt a channel', { channel: channel.name, reason: messageOf(error) });
      }
    }
    if (database.health().full) this.#saved ??= await this.#readOpenAlert();
    this.#settings = {
      ...routeSettings(await listRoutes(database), channels),
      silences: await findSilences(database, clock.wallMs()),
      fleet: { nodes: 0, relays: {}, roles: [] },
      places,
      source,
    };
  }

  /** Call repeatedly while the failure lasts. It uses no database. */
  notify(failure: Condition): void {
    if (this.#settings === undefined) return;
    const onNotified = (notified: SavedAlerts): void => {
      this.#unstored = notified;
    };
    this.#dispatcher ??= new AlertDispatcher(
      { ...this.#deps, notes: () => [], onNotified },
      this.#settings,
      this.#saved ?? NOTHING_SAVED,
    );
    this.#dispatcher.evaluate(this.#settings, { conditions: [failure], gone: [] });
  }

  /** Waits for deliveries in progress. The alert engine sends the recovery. */
  async end(): Promise<void> {
    await this.#dispatcher?.stop();
    this.#dispatcher = undefined;
    this.#saved = undefined;
  }

  /** @throws while the database accepts no writes */
  async store(): Promise<void> {
    const { database, bus, source } = this.#deps;
    const notified = this.#unstored;
    if (notified === undefined) return;
    await database.transaction((sql) => mergeOwnLog(sql, notified, source.name));
    if (this.#unstored === notified) this.#unstored = undefined;
    bus.publish({ kind: 'alerts', what: 'told', id: '' });
  }

  async #readOpenAlert(): Promise<SavedAlerts> {
    const open = notificationStateOf(
      await readSavedAlerts(this.#deps.database),
      ({ key, severity }) => key === SERVER_FAILURE.key && severity !== 'ok',
    );
    // No hourly limit may withhold this alert.
    return { ...open, channels: [] };
  }
}
