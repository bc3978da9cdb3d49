import type { LiveEventOf } from '@/server/platform/live/bus';
import type { DispatchInput } from './alert-dispatcher';

/** The events that alerting subscribes to. */
export const WATCHED_EVENTS = [
  'checks',
  'groups',
  'alerts',
  'packs',
  'enrolment',
  'resync',
] as const;
type WatchedEvent = LiveEventOf<(typeof WATCHED_EVENTS)[number]>;

/** Refresh interval for fleet changes and missed events. */
const SETTINGS_MS = 60_000;

/** Events that alerting emits itself or does not need. */
const IGNORED_EVENTS: readonly LiveEventOf<'alerts'>['what'][] = [
  'incident',
  'delivery',
  'tellers',
];

/** Events since the last evaluation. */
export class PendingEvents {
  #nodeIds = new Set<string>();
  /** Events may have been missed, so everything needs evaluation. */
  isAll = true;
  #hasChanges = false;
  #isOutside = true;
  #isSettings = true;
  #settingsMs = 0;

  /** @returns whether the event requires an evaluation */
  receive(event: WatchedEvent): boolean {
    if (event.kind === 'resync') this.isAll = true;
    else if (event.kind === 'alerts') return this.#onAlertEvent(event);
    // Monitor files name their parents.
    else if (event.kind === 'packs') this.#isSettings = true;
    else if (event.kind === 'enrolment') this.#isOutside = true;
    else this.#nodeIds.add(event.nodeId);
    return true;
  }

  #onAlertEvent({ what }: LiveEventOf<'alerts'>): boolean {
    if (what === 'settings') this.#isSettings = true;
    if (what === 'outside') this.#isOutside = true;
    if (what === 'told') this.#hasChanges = true;
    return !IGNORED_EVENTS.includes(what);
  }

  /** Whether a fallback log has arrived, which makes the current dispatcher outdated. */
  consumeFallbackLog(): boolean {
    const hasChanges = this.#hasChanges;
    this.#hasChanges = false;
    return hasChanges;
  }

  take(nowMs: number): DispatchInput {
    const isSettings = this.#isSettings || this.isAll || nowMs - this.#settingsMs >= SETTINGS_MS;
    if (isSettings) this.#settingsMs = nowMs;
    const events = { nodeIds: this.#nodeIds, isOutside: this.#isOutside || isSettings, isSettings };
    this.#nodeIds = new Set();
    this.isAll = false;
    this.#isOutside = false;
    this.#isSettings = false;
    return events;
  }
}
