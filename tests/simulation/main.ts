/**
 * Runs a cluster of the agent's gossip code on simulated time, randomness, disks and network.
 *
 *     npm run simulate -- --seeds 12000                     faults of all kinds in small clusters
 *     npm run simulate -- --seeds 1000 --nodes 32           in larger ones
 *     npm run simulate -- --nodes 100 --longest 100         with at most 100 s of faults
 *     npm run simulate -- zones --seeds 1000                nested zones
 *     npm run simulate -- keys --seeds 20                   a hundred zone key rotations
 *     npm run simulate -- keys --uplink-loss 0              every ten seconds: only gossip loses packets
 *     npm run simulate -- split --seeds 200                 split for up to a day, then merge
 *     npm run simulate -- scale --nodes 1000 --seeds 100    one joins, ten crash: time and traffic
 *     npm run simulate -- scale --joining 50 --seeds 3      and fifty join at once
 *     npm run simulate -- pause --seeds 200                 up to 25% pause; compared with SWIM
 *     npm run simulate -- slow --seeds 48                   delayed messages (Lifeguard paper)
 *     npm run simulate -- --from 4711 --seeds 1             replay one seed
 *
 * Stops at the first failing seed, or after --failures of them, and prints the replay command.
 * With --minutes, no new seed starts after that time.
 */
import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { messageOf } from '@/common/base/errors';
import { percentile } from '../lab/goal';
import type { Outcome, Task } from './task';
import { findingsOf } from './verdict';

const PROGRESS_MS = 5_000;
const WORKER = fileURLToPath(new URL('worker.mjs', import.meta.url));

/** Options that shape a scenario and are needed to reproduce it. */
const STORY = ['nodes', 'loss', 'uplink-loss', 'crashes', 'joining', 'pausing', 'longest'];
const NUMBERS = ['seeds', 'from', 'workers', 'failures', 'minutes', ...STORY];

const { values, positionals } = readWords();

function readWords() {
  const options = Object.fromEntries(NUMBERS.map((name) => [name, { type: 'string' as const }]));
  try {
    return parseArgs({ allowPositionals: true, options });
  } catch (error) {
    process.stdout.write(
      `${messageOf(error)}\nnpm run simulate -- [storm|zones|keys|split|scale|pause|slow] [${NUMBERS.map((name) => `--${name} N`).join(' ')}]\n`,
    );
    process.exit(2);
  }
}

function numberOf<T>(name: string, otherwise: T): number | T {
  const value = values[name];
  if (value === undefined) return otherwise;
  const number = Number(value);
  if (!Number.isFinite(number)) throw new Error(`--${name} expects a number, found "${value}".`);
  return number;
}

function taskOf(kind: string, seed: number): Task {
  switch (kind) {
    case 'storm':
      return {
        ...{ kind, seed, members: numberOf('nodes', null) },
        stormMsMax: numberOf('longest', 240) * 1_000,
      };
    case 'zones':
      return { kind, seed };
    case 'keys':
      return {
        ...{ kind, seed, members: numberOf('nodes', 20) },
        lossRate: numberOf('loss', 30) / 100,
        uplinkLossRate: numberOf('uplink-loss', numberOf('loss', 30)) / 100,
      };
    case 'split':
      return {
        ...{ kind, seed, members: numberOf('nodes', 12) },
        apartMsMax: numberOf('longest', 86_400) * 1_000,
      };
    case 'scale':
      return {
        kind,
        seed,
        members: numberOf('nodes', 1_000),
        crashes: numberOf('crashes', 10),
        joining: numberOf('joining', 0),
        lossRate: numberOf('loss', 0) / 100,
      };
    case 'pause':
    case 'slow':
      return {
        kind,
        seed,
        members: numberOf('nodes', 128),
        pausing: numberOf('pausing', 32),
        pauseMsMax: numberOf('longest', 33) * 1_000,
      };
    default:
      throw new Error(`"${kind}" is none of storm, zones, keys, split, scale, pause, slow.`);
  }
}

class Run {
  readonly #kind = positionals[0] ?? 'storm';
  readonly #from = numberOf('from', 1);
  readonly #until = this.#from + numberOf('seeds', 100);
  readonly #figures = new Map<string, (number | null)[]>();
  readonly #startedMs = performance.now();
  #next = this.#from;
  #done = 0;
  #simulatedMs = 0;
  #failures = 0;

  async toTheEnd(): Promise<number> {
    // Report invalid options before any worker starts.
    taskOf(this.#kind, this.#from);
    const progress = setInterval(() => this.#say(), PROGRESS_MS);
    const workers = Math.min(numberOf('workers', availableParallelism()), this.#until - this.#from);
    await Promise.all(Array.from({ length: workers }, () => this.#work()));
    clearInterval(progress);
    this.#say();
    for (const [name, found] of this.#figures) process.stdout.write(`${figureText(name, found)}\n`);
    return this.#failures === 0 && this.#isAllMet() ? 0 : 1;
  }

  /** Checks the criteria that span all seeds. */
  #isAllMet(): boolean {
    const findings = findingsOf(taskOf(this.#kind, this.#from), this.#figures);
    for (const { figure, met, threshold, what } of findings) {
      process.stdout.write(`${met ? 'met' : 'MISSED'}: ${what}: ${figure} (${threshold})\n`);
    }
    return findings.every(({ met }) => met);
  }

  #work(): Promise<void> {
    const worker = fork(WORKER, [], {
      // Simulations create much short-lived garbage: with little heap for it, GC takes half the
      // time.
      execArgv: [
        '--max-old-space-size=12288',
        '--min-semi-space-size=128',
        '--max-semi-space-size=128',
      ],
    });
    return new Promise((resolve, reject) => {
      const more = () => {
        if (this.#next >= this.#until || this.#isLate()) worker.disconnect();
        else worker.send(taskOf(this.#kind, this.#next++));
      };
      worker.on('message', (outcome: Outcome) => {
        this.#take(outcome);
        more();
      });
      worker.on('exit', (code) => {
        if (code === 0) resolve();
        else reject(new Error(`A worker ended with code ${code}.`));
      });
      more();
    });
  }

  #isLate(): boolean {
    const minutes = (performance.now() - this.#startedMs) / 60_000;
    return minutes >= numberOf('minutes', Number.POSITIVE_INFINITY);
  }

  #take({ failure, figures, simulatedMs, seed }: Outcome): void {
    this.#done += 1;
    this.#simulatedMs += simulatedMs;
    for (const [name, found] of Object.entries(figures)) {
      this.#figures.set(name, [...(this.#figures.get(name) ?? []), ...found]);
    }
    if (failure === undefined) return;
    this.#failures += 1;
    if (this.#failures >= numberOf('failures', 1)) this.#next = this.#until;
    const rest = Object.entries(values).filter(([name]) => STORY.includes(name));
    const words = [...rest, ['from', seed], ['seeds', 1]].map(
      ([name, value]) => `--${name} ${value}`,
    );
    // On another Node.js version a power may differ in its last bit and reorder two packets.
    const again = ['npm run simulate --', this.#kind, ...words].join(' ');
    process.stdout.write(`${failure}\nAgain, on Node ${process.versions.node}: ${again}\n`);
  }

  #say(): void {
    const seconds = (performance.now() - this.#startedMs) / 1_000;
    const hours = this.#simulatedMs / 3_600_000;
    process.stdout.write(
      `${seconds.toFixed(0).padStart(5)} s  ${this.#done} of ${this.#until - this.#from} seeds, ${hours.toFixed(1)} hours of members, ${this.#failures} failures\n`,
    );
  }
}

function figureText(name: string, found: readonly (number | null)[]): string {
  const known = found.filter((figure) => figure !== null);
  const never = found.length - known.length;
  const sum = known.reduce((total, figure) => total + figure, 0);
  const mean = (sum / Math.max(1, known.length)).toFixed(2);
  const missing = never === 0 ? '' : `, ${never} never`;
  const at = (percent: number) => percentile(known, percent).toFixed(2);
  const spread = `p50 ${at(50)}, p90 ${at(90)}, p99 ${at(99)}, max ${at(100)}`;
  return `${name.padEnd(44)} mean ${mean}, ${spread}${missing}`;
}

process.exit(await new Run().toTheEnd());
