import { mkdirSync } from 'node:fs';
import { openIdentity } from '@/agent/cluster/identity';
import { newEpoch } from '@/agent/uplink/epoch';
import { createUplink, type Uplink } from '@/agent/uplink/uplink';
import type { CheckState } from '@/common/base/check-state';
import type { ReportedCheckStatus } from '@/common/monitoring/check-status';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import { QuietLog } from '../support/quiet-log';
import type { BenchServer } from './bench-server';

/** A real agent uplink with scripted check states. Hundreds fit in one process. */
export class ToldNode {
  readonly name: string;
  readonly #uplink: Uplink;
  readonly #states = new Map<string, CheckState>();

  private constructor(name: string, uplink: Uplink) {
    this.name = name;
    this.#uplink = uplink;
  }

  static async start(server: BenchServer, name: string, dataDirectory: string): Promise<ToldNode> {
    mkdirSync(dataDirectory, { recursive: true });
    const identity = openIdentity(dataDirectory);
    await server.admit(identity.publicKey, name);
    const uplink = createUplink({
      ...{ identity, dataDirectory, clock: systemClock, random: systemRandom() },
      ...{ log: new QuietLog(), epoch: newEpoch(systemClock, systemRandom()) },
      ...{ serverUrl: server.url, serverKey: server.serverKey },
      ...{ agentVersion: 'bench', hostname: name, bootId: 'bench', machineId: name },
    });
    uplink.start();
    return new ToldNode(name, uplink);
  }

  /** Sets the state of these checks. */
  tell(state: CheckState, checks: readonly string[]): void {
    const atMs = systemClock.wallMs();
    for (const check of checks) {
      const from = this.#states.get(check) ?? 'pending';
      this.#states.set(check, state);
      const changed = { check, atMs, kind: 'state', from, to: state, output: state } as const;
      this.#uplink.sink.add('checkEvents', ...(from === state ? [] : [changed]));
      this.#uplink.sink.add('checks', standingOf(check, state, atMs));
    }
  }

  stop(): Promise<void> {
    return this.#uplink.stop();
  }
}

function standingOf(check: string, state: CheckState, atMs: number): ReportedCheckStatus {
  return {
    ...{ check, state, sinceMs: atMs, applies: true, reason: '', output: state },
    ...{ isFlapping: false, changePercent: 0, soft: null, lastResultMs: atMs, durationMs: 1 },
    explanationJson: '',
  };
}
