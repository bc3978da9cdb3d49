import type { z } from 'zod';
import type { Condition, Severity } from '@/common/alerting/alert';
import { alertMatcher } from '@/common/alerting/alert-matcher';
import type { AlertMessage } from '@/common/alerting/alert-message';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import type { AlertSettings } from '@/common/alerting/engine/alert-settings';
import { type Silence, silenceEdit } from '@/common/alerting/silence';
import { AlertStore } from './alert-store';

export const SECOND = 1_000;
export const MINUTE = 60_000;
export const HOUR = 3_600_000;
export const START_MS = Date.UTC(2026, 2, 2, 9);

/** Routes everything to one channel by default. */
export function settingsOf(edit: Partial<AlertSettings> = {}): AlertSettings {
  return {
    routes: [routeOf({})],
    channels: { mail: channelTerms.parse({}) },
    silences: [],
    source: { name: 'ops', url: 'https://ops.example' },
    fleet: { nodes: 45, relays: {}, roles: [] },
    ...edit,
  };
}

export function routeOf(edit: Partial<z.input<typeof alertRoute>>) {
  return alertRoute.parse({
    name: 'all',
    matcher: {},
    gatherMs: 30 * SECOND,
    steps: [{ afterMs: 0, channelIds: ['mail'] }],
    ...edit,
  });
}

export function silenceOf(edit: Partial<z.input<typeof silenceEdit>> & { id?: string }): Silence {
  const { id = 'silence', ...rest } = edit;
  const parsed = silenceEdit.parse({
    matcher: alertMatcher.parse({}),
    reason: 'upgrade',
    startsMs: START_MS,
    durationMs: HOUR,
    ...rest,
  });
  return { ...parsed, id, createdBy: 'ada', createdMs: START_MS, endedMs: null };
}

type About = Partial<Condition>;

export function checkOf(
  nodeName: string,
  check: string,
  severity: Severity | 'ok',
  about: About = {},
) {
  return conditionOf({ kind: 'check', nodeName, check, severity, ...about });
}

export function nodeOf(nodeName: string, severity: Severity | 'ok', about: About = {}) {
  return conditionOf({ kind: 'node', nodeName, check: null, severity, ...about });
}

function conditionOf(about: Pick<Condition, 'kind' | 'nodeName' | 'check' | 'severity'> & About) {
  const { kind, nodeName, check } = about;
  const key = check === null ? `${kind}:${nodeName}` : `${kind}:${nodeName}:${check}`;
  const place = { nodeId: nodeName, zone: 'lan', groups: ['linux'] };
  const suffix = about.item === undefined ? '' : `:${about.item}`;
  return { key: key + suffix, ...place, sinceMs: START_MS, text: '', isFlapping: false, ...about };
}

/** An engine on a manual clock, with all messages that it sent. */
export class Watchroom {
  engine: AlertEngine;
  nowMs = START_MS;
  readonly sent: {
    readonly atMs: number;
    readonly channelId: string;
    readonly message: AlertMessage;
  }[] = [];

  readonly #store: AlertStore;

  constructor(settings: AlertSettings = settingsOf(), store = new AlertStore()) {
    this.engine = new AlertEngine({ settings });
    this.#store = store;
  }

  see(...conditions: readonly Condition[]): void {
    this.engine.observe(conditions, this.nowMs);
    this.#advance();
  }

  /** Advances time and calls the engine at each requested wake-up. */
  pass(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (let next = this.engine.nextMs; next !== null && next <= endMs; next = this.engine.nextMs) {
      this.nowMs = Math.max(this.nowMs, next);
      this.#advance();
    }
    this.nowMs = endMs;
  }

  /** Starts a new engine from the stored state. */
  restart(settings: AlertSettings): void {
    this.engine = new AlertEngine({ settings, saved: this.#store.load() });
  }

  saved() {
    return this.#store.load();
  }

  /** The titles sent since the last call. */
  take(): readonly string[] {
    return this.sent.splice(0).map(({ channelId, message }) => {
      const titles = message.incidents.map(({ title }) => title).join('; ');
      return `${channelId} ${message.kind}: ${titles}`;
    });
  }

  #advance(): void {
    for (const { channelId, message } of this.#store.write(this.engine.advance(this.nowMs))) {
      this.sent.push({ atMs: this.nowMs, channelId, message });
    }
  }
}
