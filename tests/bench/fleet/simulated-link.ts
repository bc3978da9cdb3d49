import { setTimeout as sleep } from 'node:timers/promises';
import { authenticateServer } from '@/agent/uplink/authenticate-server';
import { Backoff } from '@/agent/uplink/backoff';
import { newEpoch } from '@/agent/uplink/epoch';
import { connectServer, type ReportResponse, type ServerLink } from '@/agent/uplink/server-link';
import { AppError } from '@/common/base/errors';
import { newPrivateKey, signerOf } from '@/common/node/ed25519';
import { nodeIdOf } from '@/common/node/node-id';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import type { Report, SampleFrame } from '@/common/protocol/report';
import { agentTranscript } from '@/common/protocol/session';

export interface FleetServer {
  readonly url: string;
  readonly serverKey: string;
}

/**
 * The agent's real connection and authentication without files, so that thousands of simulated
 * hosts fit in one process.
 */
export class SimulatedLink {
  readonly epoch = newEpoch(systemClock, systemRandom());
  readonly #signer = signerOf(newPrivateKey());
  readonly publicKey = this.#signer.publicKey;
  readonly nodeId = nodeIdOf(this.publicKey);
  readonly #name: string;
  readonly #backoff = new Backoff(systemRandom());
  #ticket: Uint8Array<ArrayBuffer> = new Uint8Array();
  #link: ServerLink | undefined;
  #sequence = 0;

  constructor(name: string) {
    this.#name = name;
  }

  /**
   * Reconnects like an agent.
   * @throws {AppError} on a permanent rejection
   */
  async open(server: FleetServer): Promise<ServerLink> {
    for (;;) {
      const link = connectServer(`${server.url.replace('http', 'ws')}/agent`, systemClock);
      try {
        await this.#prove(link, server.serverKey);
        this.#link = link;
        return link;
      } catch (error) {
        link.close(new AppError('UNREACHABLE', 'given up'));
        const isRefused = !AppError.is(error) || !['BUSY', 'UNREACHABLE'].includes(error.code);
        if (isRefused) throw error;
        await sleep(this.#backoff.nextDelayMs(false, 0, error.retryAfterMs));
      }
    }
  }

  /** Creates the next report, with samples only. */
  reportOf(frames: SampleFrame[], atMs: number): Report {
    this.#sequence += 1;
    return {
      ...{ epoch: this.epoch, sequence: this.#sequence, atMs, frames, appliedRevision: 0 },
      ...{ statuses: [], facts: [], events: [], documents: [], checks: [], checkEvents: [] },
      ...{ groupChanges: [], memberChanges: [], ruleEvents: [], checkEvidence: [] },
    };
  }

  /** @throws {AppError} when the connection ended */
  send(report: Report): Promise<ReportResponse> {
    if (this.#link === undefined) throw new AppError('UNREACHABLE', 'not connected');
    return this.#link.report(report);
  }

  report(frames: SampleFrame[], atMs: number): Promise<ReportResponse> {
    return this.send(this.reportOf(frames, atMs));
  }

  close(): void {
    this.#link?.close(new AppError('UNREACHABLE', 'done'));
  }

  async #prove(link: ServerLink, serverKey: string): Promise<void> {
    const { protocol, nonces, clockSkewMs } = await authenticateServer(
      link,
      [serverKey],
      systemClock,
    );
    const claim = {
      ...{ publicKey: this.publicKey, epoch: this.epoch, ticket: this.#ticket },
      ...{ machineId: this.#name, hostname: this.#name, agentVersion: 'bench', bootId: 'bench' },
    };
    const signature = this.#signer.sign(agentTranscript(nonces, claim));
    const { ticket } = await link.open({ ...claim, protocol, clockSkewMs, signature });
    this.#ticket = ticket;
    await link.confirm({ ticket });
  }
}
