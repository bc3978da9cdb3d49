import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { FleetServer } from './simulated-link';

export type FleetRequest =
  | { readonly kind: 'connect'; readonly servers: readonly FleetServer[] }
  | { readonly kind: 'look' }
  /** Stops reporting, waits for in-flight reports and records what was acknowledged. */
  | { readonly kind: 'finish'; readonly file: string };

/** Statistics since the last poll. */
export interface FleetLook {
  readonly connected: number;
  /** Agents whose definitions and first check results are acknowledged. */
  readonly joined: number;
  /** Unacknowledged reports. */
  readonly waiting: number;
  readonly troubles: readonly string[];
  /** Time from report creation to acknowledgement. */
  readonly tookMs: readonly number[];
  /** The same, for reports that an agent created after it had joined. */
  readonly routineTookMs: readonly number[];
}

/** A line of the fleet's output file: how much of an agent's replay was acknowledged. */
export interface Acknowledged {
  readonly agent: number;
  readonly nodeId: string;
  readonly startMs: number;
  readonly frames: number;
}

export interface FleetProcess {
  readonly pid: number;
  /** Raw Ed25519, in base64, by agent. */
  readonly publicKeys: readonly string[];
  /** Divides the agents evenly between the servers. */
  connect(servers: readonly FleetServer[]): Promise<void>;
  look(): Promise<FleetLook>;
  /** @returns the number of reports that remain unacknowledged */
  finish(file: string): Promise<number>;
  kill(): void;
}

/** Thousands of simulated hosts share this heap, so GC pauses them all, unlike real hosts. */
const ROOMY = [
  ...['--max-old-space-size=8192', '--initial-old-space-size=6144'],
  ...['--max-semi-space-size=64', '--no-allocation-site-pretenuring'],
];

/**
 * Starts simulated hosts in a separate process, to keep their cost apart from the server's.
 * @param pastFromMs the time from which each first backfills
 * @param clock see `clockFlag`
 */
export async function startFleet(
  agents: number,
  pastFromMs: number | undefined,
  recording: string,
  clock: string,
): Promise<FleetProcess> {
  const program = fileURLToPath(new URL('./fleet-program.ts', import.meta.url));
  const child = fork(program, [String(agents), String(pastFromMs ?? 0), recording], {
    execArgv: [...process.execArgv, ...ROOMY, clock],
  });
  child.once('exit', (code) => {
    if (code !== 0 && code !== null) throw new Error(`the fleet ended with code ${code}`);
  });
  const [publicKeys] = (await once(child, 'message')) as [readonly string[]];
  async function ask<Answer>(request: FleetRequest): Promise<Answer> {
    const answered = once(child, 'message');
    child.send(request);
    return (await answered)[0] as Answer;
  }
  return {
    pid: child.pid ?? 0,
    publicKeys,
    connect: (servers) => ask({ kind: 'connect', servers }),
    look: () => ask({ kind: 'look' }),
    finish: async (file) => (await ask<FleetLook>({ kind: 'finish', file })).waiting,
    kill: () => void child.kill('SIGKILL'),
  };
}
