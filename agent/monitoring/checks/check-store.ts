import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { CHECK_STATES, RESULT_STATES } from '@/common/base/check-state';
import { messageOf } from '@/common/base/errors';
import type { Json } from '@/common/base/json';
import type { Log } from '@/common/base/log';
import { moment } from '@/common/base/moment';
import { fromJson, toJson } from '@/common/expression/json';
import { Meter } from '@/common/expression/limits';
import type { Value } from '@/common/expression/values';
import { checkResult, itemName } from '@/common/monitoring/check';
import { FLAP_RESULTS } from '@/common/monitoring/check-flapping';
import type { CheckLifecycle } from '@/common/monitoring/check-lifecycle';
import { type CheckHistoryEntry, checkHistoryEntry } from '@/common/monitoring/check-report';
import { pickResultCodes, resultCodes } from '@/common/monitoring/check-traits';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';
import { type StoredClockStep, storedClockStep } from './clock-step-hold';
import { ItemRegistry } from './item-registry';

/** A check's lifecycle on disk. Monotonic times are not valid across runs. */
const storedLife = z.object({
  state: z.enum(CHECK_STATES),
  sinceMs: moment,
  soft: z
    .object({ state: z.enum(RESULT_STATES), attempt: z.int().min(1), lastedMs: z.number().min(0) })
    .nullable(),
  turn: z
    .object({
      state: z.enum(RESULT_STATES),
      growth: z.number().min(0),
      countsInMs: z.number(),
      calmInMs: z.number(),
    })
    .nullable()
    .default(null),
  problem: z.enum(['warning', 'critical']).nullable(),
  isFlapping: z.boolean(),
  recent: z.array(z.enum(RESULT_STATES)).max(FLAP_RESULTS),
  last: checkResult.extend({ atMs: moment }).nullable(),
  /** Those of `last`, where an agent of version 0.3.0 would reject them after a rollback. */
  ...resultCodes.shape,
  hasWorked: z.boolean().optional(),
});

type StoredLife = z.output<typeof storedLife>;

const storedItem = z.object({
  name: itemName,
  value: z.custom<Json>(),
  /** Omitted if it is `value`. */
  lastOk: z.custom<Json>().optional(),
  isInitial: z.boolean(),
  seenMs: z.number().min(0),
  isRemembered: z.boolean(),
  isMissing: z.boolean(),
  accepted: z.array(itemName).readonly().optional(),
  hasFailed: z.boolean().optional(),
  life: storedLife,
});

const file = z.object({
  version: z.literal(1),
  checks: z.record(z.string(), z.unknown()),
  items: z
    .record(z.string(), z.object({ isOutdated: z.boolean(), list: z.array(z.unknown()) }))
    .default({}),
  history: z.array(z.unknown()),
  /** Absent up to version 0.4.0. */
  clockStep: z.unknown().optional(),
  /** Identifies a complete write. A partial file has the ID of the one that it updates. */
  id: z.string().optional(),
});

type StoredFile = z.output<typeof file>;

/** All persisted check state. */
export interface StoredChecks {
  readonly lives: ReadonlyMap<string, CheckLifecycle>;
  /** By check. */
  readonly items: ReadonlyMap<string, ItemRegistry>;
  /** Oldest first. */
  readonly history: readonly CheckHistoryEntry[];
  readonly clockStep?: StoredClockStep | undefined;
}

const NOTHING: StoredChecks = { lives: new Map(), items: new Map(), history: [] };

/**
 * Persists check states in an atomically replaced file. Between its writes, a small second file
 * holds the checks that change often.
 */
export class CheckStore {
  readonly #path: string;
  readonly #partialPath: string;
  readonly #log: Log;
  /** The ID of the last complete write, if this process made it and it succeeded. */
  #id: string | undefined;

  constructor(path: string, log: Log) {
    this.#path = path;
    this.#partialPath = `${path}.partial`;
    this.#log = log;
  }

  /** Skips damaged entries and keeps the rest. */
  read(nowMs: number): StoredChecks {
    try {
      const { checks, items, history, clockStep } = this.#withPartial(readStored(this.#path));
      const lives = new Map<string, CheckLifecycle>();
      for (const [id, stored] of Object.entries(checks)) {
        const read = storedLife.safeParse(stored);
        if (read.success) lives.set(id, revived(read.data, nowMs));
        else this.#log.warn('invalid stored check state', { check: id });
      }
      const entries = history.flatMap((entry) => checkHistoryEntry.safeParse(entry).data ?? []);
      const registries = Object.entries(items).map(([id, { isOutdated, list }]) => {
        const registry = this.#readItems(id, list, nowMs);
        registry.isOutdated = isOutdated;
        return [id, registry] as const;
      });
      const step = storedClockStep.optional().safeParse(clockStep);
      if (!step.success) this.#log.warn('invalid stored clock step', { path: this.#path });
      return { lives, items: new Map(registries), history: entries, clockStep: step.data };
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        const fields = { path: this.#path, reason: messageOf(error) };
        this.#log.warn('invalid stored check states, resetting', fields);
      }
      return NOTHING;
    }
  }

  #withPartial(complete: StoredFile): StoredFile {
    try {
      const { id, checks, items, clockStep } = readStored(this.#partialPath);
      if (id === undefined || id !== complete.id) return complete;
      for (const check of Object.keys(checks)) delete complete.items[check];
      return {
        ...complete,
        checks: { ...complete.checks, ...checks },
        items: { ...complete.items, ...items },
        clockStep,
      };
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        const fields = { path: this.#partialPath, reason: messageOf(error) };
        this.#log.warn('invalid recent check states, using older ones', fields);
      }
      return complete;
    }
  }

  #readItems(check: string, list: readonly unknown[], nowMs: number): ItemRegistry {
    const valid = list.flatMap((item) => storedItem.safeParse(item).data ?? []);
    if (valid.length < list.length) this.#log.warn('invalid stored items', { check });
    return new ItemRegistry(
      valid.map((item) => ({
        ...item,
        value: fromJson(item.value),
        lastOk: fromJson(item.lastOk === undefined ? item.value : item.lastOk),
        life: revived(item.life, nowMs),
      })),
    );
  }

  /** A failed write logs a warning and does not affect checks. */
  write(stored: StoredChecks, nowMs: number): void {
    const id = randomUUID();
    this.#id = this.#save(this.#path, id, stored, nowMs) ? id : undefined;
  }

  /** @param checks all that must be saved, including those of earlier calls since the last `write` */
  writePartial(stored: StoredChecks, checks: ReadonlySet<string>, nowMs: number): void {
    if (this.#id === undefined) {
      this.write(stored, nowMs);
      return;
    }
    const only = <Entry>(all: ReadonlyMap<string, Entry>) =>
      new Map([...all].filter(([check]) => checks.has(check)));
    const partial = {
      ...stored,
      lives: only(stored.lives),
      items: only(stored.items),
      history: [],
    };
    this.#save(this.#partialPath, this.#id, partial, nowMs);
  }

  /** @returns whether it succeeded */
  #save(path: string, id: string, stored: StoredChecks, nowMs: number): boolean {
    const { lives, history, clockStep } = stored;
    const checks = Object.fromEntries([...lives].map(([key, life]) => [key, saved(life, nowMs)]));
    const items = Object.fromEntries(
      [...stored.items].flatMap(([key, one]) =>
        one.hasListed ? [[key, savedItems(one, nowMs)]] : [],
      ),
    );
    try {
      const content = { version: 1, id, checks, items, history, clockStep };
      writeFileAtomic(path, `${JSON.stringify(content)}\n`);
      return true;
    } catch (error) {
      this.#log.warn('failed to save check states', { path, reason: messageOf(error) });
      return false;
    }
  }
}

function readStored(path: string): StoredFile {
  return file.parse(JSON.parse(readFileSync(path, 'utf8')));
}

function savedItems(registry: ItemRegistry, nowMs: number): object {
  const list = registry.all().map((item) => ({
    ...item,
    value: savedValue(item.value),
    lastOk: item.lastOk === item.value ? undefined : savedValue(item.lastOk ?? null),
    life: saved(item.life, nowMs),
  }));
  return { isOutdated: registry.isOutdated, list };
}

/** An item whose data is too large is still remembered by name. */
function savedValue(value: Value): Json {
  try {
    return toJson(value, new Meter());
  } catch {
    return null;
  }
}

function saved({ soft, turn, ...life }: CheckLifecycle, nowMs: number): z.input<typeof storedLife> {
  return {
    ...life,
    ...pickResultCodes(life.last),
    last: life.last && withoutCodes(life.last),
    recent: [...life.recent],
    soft: soft && {
      state: soft.state,
      attempt: soft.attempt,
      lastedMs: Math.max(0, nowMs - soft.sinceNowMs),
    },
    turn: turn && {
      state: turn.state,
      growth: turn.growth,
      countsInMs: turn.countsNowMs - nowMs,
      calmInMs: turn.calmNowMs - nowMs,
    },
  };
}

function withoutCodes(result: NonNullable<CheckLifecycle['last']>): StoredLife['last'] {
  const { reasonCode: _reasonCode, failedCollector: _failedCollector, ...rest } = result;
  return rest;
}

function revived(stored: StoredLife, nowMs: number): CheckLifecycle {
  const { soft, turn, reasonCode: _reasonCode, failedCollector: _collector, ...life } = stored;
  return {
    ...life,
    last: life.last && { ...life.last, ...pickResultCodes(stored) },
    hasWorked:
      life.hasWorked ?? (life.problem !== null || life.recent.some((state) => state !== 'unknown')),
    soft: soft && { state: soft.state, attempt: soft.attempt, sinceNowMs: nowMs - soft.lastedMs },
    turn: turn && {
      state: turn.state,
      growth: turn.growth,
      countsNowMs: nowMs + turn.countsInMs,
      calmNowMs: nowMs + turn.calmInMs,
    },
  };
}
