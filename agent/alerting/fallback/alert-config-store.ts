import type { AlertFollower } from '@/agent/uplink/alert-follower';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { mergeSaved } from '@/common/alerting/engine/merge-saved';
import type { Cancel } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { type FallbackConfig, fallbackConfig } from '@/common/protocol/fallback-config';
import { readFallbackConfig } from '@/common/protocol/read-fallback-config';
import { NOTHING_SAVED, savedAlerts } from '@/common/protocol/saved-alerts';
import { AlertFile } from './alert-file';

/**
 * Private on-disk state for fallback alerting: the server's configuration in `alerts/orders.json`,
 * and notifications that the server may not know about in `alerts/told.json`.
 */
export class AlertConfigStore implements AlertFollower {
  readonly #log: Log;
  readonly #configFile: AlertFile<FallbackConfig>;
  readonly #notificationFile: AlertFile<SavedAlerts | null>;
  readonly #listeners = new Set<() => void>();
  #config: FallbackConfig | undefined;
  /** Unknown fields in the last configuration. */
  #unknown = '';
  /** Undefined when the server is up to date. */
  #unreported: SavedAlerts | undefined;
  #isWithheld = false;
  /** The file holds more than `#unreported`. */
  #isSending = false;

  constructor(dataDirectory: string, log: Log) {
    this.#log = log;
    this.#configFile = new AlertFile(dataDirectory, 'orders.json', fallbackConfig, log);
    this.#notificationFile = new AlertFile(dataDirectory, 'told.json', savedAlerts.nullable(), log);
    this.#config = this.#configFile.read();
    this.#unreported = this.#notificationFile.read() ?? undefined;
  }

  /** Undefined until the server has sent a configuration. */
  get config(): FallbackConfig | undefined {
    return this.#config;
  }

  /** Notifications sent so far, by any sender. */
  get notificationLog(): SavedAlerts {
    const ordered = this.#config?.told ?? NOTHING_SAVED;
    if (this.#unreported === undefined) return ordered;
    return mergeSaved(dropExpired(ordered, this.#unreported), this.#unreported);
  }

  get unreported(): SavedAlerts | undefined {
    return this.#unreported;
  }

  get isWithheld(): boolean {
    return this.#isWithheld;
  }

  set isWithheld(isWithheld: boolean) {
    const isReleased = this.#isWithheld && !isWithheld;
    this.#isWithheld = isWithheld;
    if (isReleased) for (const notify of this.#listeners) notify();
  }

  /** Records notifications sent by this agent or reported by a peer. */
  keep(notified: SavedAlerts): void {
    this.#unreported = notified;
    this.#isSending = false;
    this.#notificationFile.write(notified);
    for (const notify of this.#listeners) notify();
  }

  /** Records a delivery in progress. Only the next run reads it, unless `keep` follows. */
  keepForCrash(notified: SavedAlerts): void {
    this.#isSending = true;
    this.#notificationFile.write(notified);
  }

  reported(notified: SavedAlerts): void {
    if (this.#unreported !== notified) return;
    if (this.#config !== undefined)
      this.#storeConfig({ ...this.#config, told: this.notificationLog });
    this.#unreported = undefined;
    if (!this.#isSending) this.#notificationFile.write(null);
  }

  onUnreported(notify: () => void): Cancel {
    this.#listeners.add(notify);
    return () => this.#listeners.delete(notify);
  }

  take(payload: unknown): void {
    const { config, unknown } = readFallbackConfig(payload);
    const places = unknown.join(' ');
    if (config === undefined) {
      this.#log.error('invalid alert configuration from the server', { places });
      return;
    }
    // The configuration arrives with every alert change, so log this only once.
    if (places !== this.#unknown && places !== '') {
      this.#log.warn('unsupported alert configuration: update this agent', { places });
    }
    this.#unknown = places;
    this.#storeConfig(config);
  }

  #storeConfig(config: FallbackConfig): void {
    if (JSON.stringify(config) === JSON.stringify(this.#config)) return;
    this.#config = config;
    this.#configFile.write(config);
  }
}

/** Server notifications within this window of a local one count as new. */
const RECENT_MS = 1_800_000;

/**
 * Removes resolved and expired incidents from the server's state. The fallback notifier started
 * from that state, so an incident that it no longer lists is closed.
 */
function dropExpired(ordered: SavedAlerts, notified: SavedAlerts): SavedAlerts {
  const known = new Set(notified.incidents.map(({ id }) => id));
  const newest = Math.max(0, ...lastActivityTimes(notified).values());
  const words = lastActivityTimes(ordered);
  const incidents = ordered.incidents.filter(
    ({ id }) => known.has(id) || (words.get(id) ?? 0) > newest - RECENT_MS,
  );
  const stored = new Set(incidents.map(({ id }) => id));
  return {
    ...ordered,
    incidents,
    told: ordered.told.filter(({ incidentId }) => stored.has(incidentId)),
  };
}

/** The time of each incident's last change or notification. */
function lastActivityTimes({ incidents, told }: SavedAlerts): ReadonlyMap<string, number> {
  const words = new Map<string, number>();
  const note = (id: string, atMs: number) => words.set(id, Math.max(words.get(id) ?? 0, atMs));
  for (const { id, joinedMs, subjects } of incidents) {
    note(id, joinedMs);
    for (const { changedMs } of subjects) note(id, changedMs);
  }
  for (const { incidentId, lastMs } of told) note(incidentId, lastMs);
  return words;
}
