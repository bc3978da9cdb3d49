import { join } from 'node:path';
import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import type { Log } from '@/common/base/log';

/** The rule that requests a change. */
export interface ChangeAuthor {
  /** The rule file and rule name. */
  readonly rule: string;
  /** Changes with the rule or its desired state, which clears its loop suspension. */
  readonly version: string;
  /** Such a rule is never suspended, because whatever reverts it would keep the access. */
  readonly removesAccess?: boolean;
}

/**
 * Counts runs instead of time, so that loops are detected for half-hourly and per-minute rules
 * alike.
 */
const RUNS_KEPT = 10;
const REMEDIATIONS_MAX = 3;
const FROZEN_HOURS = 6;
const FROZEN_MS = FROZEN_HOURS * 3_600_000;

const state = z.object({
  version: z.literal(1),
  /** The changes of each recent run, only for rules that remediated something. */
  runs: z.record(z.string(), z.object({ version: z.string(), mended: z.string().array().array() })),
  /** By contested object: the versions of the rules involved and the wall-clock time. */
  fights: z.record(
    z.string(),
    z.object({ sinceMs: z.number(), versions: z.record(z.string(), z.string()) }),
  ),
});
type State = z.output<typeof state>;
type Loop = State['fights'][string];

export interface RemediationLoopsDeps {
  readonly log: Log;
  /** Persists loop state across restarts. */
  readonly directory: string;
  /** This many remediations within ten runs indicate a loop. */
  readonly remediationsMax?: number | undefined;
}

/**
 * Stops repeated remediation, which means that two rules or another program conflict and an
 * operator must decide. Only successful changes count, once per run.
 */
export class RemediationLoops {
  readonly #remediationsMax: number;
  readonly #stored: StoredState<State>;
  readonly #runs: Map<string, State['runs'][string]>;
  readonly #loops: Map<string, Loop>;

  constructor({ log, directory, remediationsMax = REMEDIATIONS_MAX }: RemediationLoopsDeps) {
    this.#remediationsMax = remediationsMax;
    this.#stored = new StoredState({ log, path: join(directory, 'fights.json'), form: state });
    const { runs = {}, fights = {} } = this.#stored.read() ?? {};
    this.#runs = new Map(Object.entries(runs));
    this.#loops = new Map(Object.entries(fights));
  }

  /** Why a rule may not change this object. */
  refusal(object: string, author: ChangeAuthor, wallMs: number): string | undefined {
    const { rule, version, removesAccess } = author;
    const loop = this.#loops.get(object);
    if (removesAccess || loop?.versions[rule] !== version || !isFrozen(loop, wallMs))
      return undefined;
    return loopText(object, loop);
  }

  /** Records a compliant run and the changes that it needed, if any. */
  ran({ rule, version }: ChangeAuthor, remediated: readonly string[], wallMs: number): void {
    const isOver = this.#resetLoops(rule, version, wallMs);
    const known = this.#runs.get(rule);
    if (known === undefined && remediated.length === 0) {
      if (isOver) this.#write();
      return;
    }
    const before = known?.version === version ? known.mended : [];
    const runs = [...before, [...new Set(remediated)]].slice(-RUNS_KEPT);
    if (runs.some((each) => each.length > 0)) this.#runs.set(rule, { version, mended: runs });
    else this.#runs.delete(rule);
    for (const object of new Set(remediated)) {
      if (this.#remediationsOf(rule, object) >= this.#remediationsMax) this.#freeze(object, wallMs);
    }
    this.#write();
  }

  /** Clears the loops of which a rule is no longer loaded. */
  keepOnly(isLoaded: (rule: string) => boolean): void {
    const before = this.#loops.size;
    for (const [object, { versions }] of this.#loops)
      if (!Object.keys(versions).every(isLoaded)) this.#loops.delete(object);
    if (this.#loops.size < before) this.#write();
  }

  /** Clears all loops at an operator's request. */
  forget(): void {
    this.#runs.clear();
    this.#loops.clear();
    this.#write();
  }

  /** Clears expired loops, and those in which this rule had a different desired state. */
  #resetLoops(rule: string, version: string, wallMs: number): boolean {
    const before = this.#loops.size;
    for (const [object, loop] of this.#loops) {
      const { [rule]: fought = version } = loop.versions;
      if (fought !== version || !isFrozen(loop, wallMs)) this.#loops.delete(object);
    }
    return this.#loops.size < before;
  }

  #remediationsOf(rule: string, object: string): number {
    return this.#runs.get(rule)?.mended.filter((each) => each.includes(object)).length ?? 0;
  }

  #freeze(object: string, sinceMs: number): void {
    // Other rules may each have set their own line in the same file. One change is not a loop.
    const rules = [...this.#runs].filter(([rule]) => this.#remediationsOf(rule, object) > 1);
    const versions = Object.fromEntries(rules.map(([rule, { version }]) => [rule, version]));
    this.#loops.set(object, { sinceMs, versions });
    // Counting restarts after a loop is cleared.
    for (const [rule, { version, mended }] of rules) {
      const others = mended.map((each) => each.filter((one) => one !== object));
      this.#runs.set(rule, { version, mended: others });
    }
  }

  #write(): void {
    const [runs, loops] = [Object.fromEntries(this.#runs), Object.fromEntries(this.#loops)];
    this.#stored.write({ version: 1, runs, fights: loops });
  }
}

function isFrozen({ sinceMs }: Loop, wallMs: number): boolean {
  return sinceMs <= wallMs && wallMs - sinceMs < FROZEN_MS;
}

function loopText(object: string, { versions }: Loop): string {
  const [first = '', ...others] = Object.keys(versions);
  const who =
    others.length === 0
      ? `something reverted each remediation by ${first}`
      : `${[first, ...others].join(' and ')} conflict`;
  return `remediation loop on ${object}, now audit-only: ${who}; enforcement resumes after ${FROZEN_HOURS} hours, or with opsbro compliance resume`;
}
