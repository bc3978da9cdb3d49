import { type Condition, severityOfCheck, severityOfNode } from '@/common/alerting/alert';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import type { AlertSettings } from '@/common/alerting/engine/alert-settings';
import type { ResultState } from '@/common/base/check-state';
import {
  afterResult,
  type CheckLifecycle,
  newCheckLifecycle,
} from '@/common/monitoring/check-lifecycle';
import { AlertStore } from './alert-store';
import { checkOf, MINUTE, nodeOf } from './fleet';

const POLICY = {
  attempts: 3,
  forMs: 0,
  delay: null,
  staleAfterMs: 10 * MINUTE,
  flapHighPercent: 30,
  flapLowPercent: 25,
};

/** The actual state at a given minute; null if the node is offline. */
export type Truth = (node: string, check: string, minute: number) => ResultState | null;

interface WeekOptions {
  readonly startMs: number;
  readonly minutes: number;
  readonly nodes: readonly string[];
  readonly checks: readonly string[];
  readonly truth: Truth;
  readonly settings: AlertSettings;
  /** Whether the server restarts in this minute. */
  readonly restarts: (minute: number) => boolean;
}

/** Runs every check of a fleet every minute, as agents do, and the engine, as the server does. */
export function liveThrough(options: WeekOptions): readonly string[] {
  const { startMs, minutes, nodes, checks, truth, settings, restarts } = options;
  const store = new AlertStore();
  const lives = new Map<string, CheckLifecycle>();
  const sent: string[] = [];
  let engine = new AlertEngine({ settings });

  const advance = (atMs: number) => {
    for (const { channelId, message } of store.write(engine.advance(atMs))) {
      const titles = message.incidents.map(({ title }) => title).join('; ');
      sent.push(`${clockOf(atMs)} ${channelId}: ${titles}`);
    }
  };
  const conditionOf = (node: string, check: string, atMs: number): Condition | null => {
    const state = truth(node, check, (atMs - startMs) / MINUTE);
    if (state === null) return null;
    const at = { nowMs: atMs, wallMs: atMs };
    const result = { state, output: '', perfdata: [], durationMs: 1, holds: false };
    const life = afterResult(
      lives.get(node + check) ?? newCheckLifecycle(at),
      result,
      POLICY,
      at,
    ).life;
    lives.set(node + check, life);
    const { isFlapping, sinceMs } = life;
    return checkOf(node, check, severityOfCheck(life.state), { isFlapping, sinceMs });
  };

  for (let minute = 0; minute < minutes; minute++) {
    const atMs = startMs + minute * MINUTE;
    for (let dueMs = engine.nextMs; dueMs !== null && dueMs < atMs; dueMs = engine.nextMs) {
      advance(Math.max(dueMs, atMs - MINUTE));
    }
    if (restarts(minute)) engine = new AlertEngine({ settings, saved: store.load() });
    const isAway = (node: string) => truth(node, '', minute) === null;
    engine.observe(
      nodes.map((node) => nodeOf(node, severityOfNode(isAway(node) ? 'down' : 'live'))),
      atMs,
    );
    const conditions = nodes.flatMap((node) =>
      checks.map((check) => conditionOf(node, check, atMs)),
    );
    engine.observe(
      conditions.filter((condition) => condition !== null),
      atMs,
    );
    advance(atMs);
  }
  return sent;
}

const paris = new Intl.DateTimeFormat('en-GB', {
  timeZone: 'Europe/Paris',
  weekday: 'short',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
});

function clockOf(atMs: number): string {
  return paris.format(atMs).replace(',', '');
}
