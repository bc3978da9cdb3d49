import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { applyWSSHandler } from '@trpc/server/adapters/ws';
import { type WebSocket, WebSocketServer } from 'ws';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { AppError } from '@/common/base/errors';
import { type DesiredState, NO_DESIRED_STATE } from '@/common/fleet/desired-state';
import type { AgentEvent } from '@/common/fleet/timeline';
import { fingerprintOf, isSignedBy, signerOfSeed } from '@/common/node/ed25519';
import { nodeIdOf } from '@/common/node/node-id';
import { systemClock } from '@/common/node/system-clock';
import type { FallbackConfig } from '@/common/protocol/fallback-config';
import type { PackDeployments, PacksApplied } from '@/common/protocol/pack-deployments';
import type { Announcement, Report } from '@/common/protocol/report';
import { eachSample } from '@/common/protocol/sample-frame';
import {
  agentTranscript,
  type ReceivedRange,
  type SessionProof,
  serverTranscript,
} from '@/common/protocol/session';
import { makeTicket } from '@/common/protocol/ticket';
import type { SessionNonces } from '@/common/protocol/transcript';
import { PROTOCOL } from '@/common/protocol/version';
import { wire } from '@/common/protocol/wire';
import type { ZoneConfig, ZonesApplied } from '@/common/protocol/zone-config';
import type { AgentConnection } from '@/server/ingest/agent-connection';
import { agentRouter } from '@/server/ingest/agent-router';
import { createAgentContext } from '@/server/ingest/agent-trpc';
import { PendingRequests } from '@/server/platform/requests/pending-requests';

export interface ReceivedSample {
  readonly epoch: string;
  readonly metric: string;
  readonly atMs: number;
  readonly value: number;
}

type Series = Announcement['series'][number];

/**
 * An agent server with the real router and sockets and in-memory storage. It can simulate
 * rejections, delays, lost responses and crashes.
 */
export class AgentServer {
  readonly enrolled = new Set<string>();
  /** In commit order. */
  readonly reports: Report[] = [];
  /** Number of duplicate reports. */
  repeats = 0;
  sessions: SessionProof[] = [];
  /** Subscribed paths, in order. */
  readonly subscriptions: string[] = [];
  protocol = PROTOCOL;
  /** Each connection gets a new nonce, unless a test overrides this to replay one. */
  drawNonce: () => Uint8Array = () => new Uint8Array(randomBytes(32));
  /** Runs before a report is committed. A thrown error becomes the response. */
  beforeCommit: (report: Report) => Promise<void> | void = () => undefined;
  /** Runs between commit and acknowledgement. */
  beforeAcknowledgement: (report: Report) => Promise<void> | void = () => undefined;
  /** Requests to the connected agent; there is only one node. */
  readonly desk = new PendingRequests(systemClock);
  /** Zone configuration sent to each session. */
  zoneOrders: ZoneConfig | undefined;
  /** Zone confirmations from agents. */
  readonly zonesTaken: ZonesApplied[] = [];
  /** Fallback alerting configuration; not sent until set. */
  alertOrders: FallbackConfig | undefined;
  readonly alertsTold: SavedAlerts[] = [];
  /** Pack deployments; not sent until set. */
  packOrders: PackDeployments | undefined;
  packTexts: (hashes: readonly string[]) => readonly string[] = () => [];
  readonly packsTaken: PacksApplied[] = [];
  /** Whether `open` lists the received reports, as it does by default. */
  tellReceived = true;
  readonly #signer = signerOfSeed(new Uint8Array(randomBytes(32)));
  readonly #keys = new Set<string>();
  readonly #series = new Map<string, Map<number, Series>>();
  readonly #watchers = new Set<() => void>();
  #desired = NO_DESIRED_STATE;
  #http: Server | undefined;
  #sockets: WebSocketServer | undefined;
  #port = 0;

  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  /** Identifies the server to agents. */
  get fingerprint(): string {
    return fingerprintOf(this.#signer.publicKey);
  }

  get connectionCount(): number {
    return this.#sockets?.clients.size ?? 0;
  }

  get events(): AgentEvent[] {
    return this.reports.flatMap(({ events }) => events);
  }

  /** All received samples with their series names. An unknown slot is an agent bug. */
  get samples(): ReceivedSample[] {
    const samples: ReceivedSample[] = [];
    for (const { epoch, frames } of this.reports) {
      for (const frame of frames) {
        eachSample(frame, (slot, value) => {
          const metric = this.#series.get(epoch)?.get(slot)?.metric;
          if (metric === undefined) throw new Error(`slot ${slot} of ${epoch} was not announced`);
          samples.push({ epoch, metric, atMs: frame.atMs, value });
        });
      }
    }
    return samples;
  }

  /** Listens; after `die`, on the same port as before. */
  async start(): Promise<void> {
    this.#http = createServer();
    this.#sockets = new WebSocketServer({ server: this.#http, path: '/agent' });
    applyWSSHandler({
      wss: this.#sockets,
      router: agentRouter,
      createContext: ({ res }) => createAgentContext(this.#connection(res)),
      experimental_encoder: { ...wire, decode: (frame) => this.#note(wire.decode(frame)) },
    });
    this.#http.listen(this.#port, '127.0.0.1');
    await once(this.#http, 'listening');
    this.#port = (this.#http.address() as AddressInfo).port;
  }

  /** Cuts all connections and stops listening, as a killed process would. */
  async die(): Promise<void> {
    this.cut();
    this.#sockets?.close();
    this.#http?.closeAllConnections();
    await new Promise((resolve) => this.#http?.close(resolve) ?? resolve(undefined));
  }

  cut(): void {
    for (const socket of this.#sockets?.clients ?? []) socket.terminate();
  }

  setDesired(state: DesiredState): void {
    this.#desired = state;
    for (const tell of this.#watchers) tell();
  }

  #note(received: unknown): unknown {
    for (const call of [received].flat() as { method?: string; params: { path: string } }[]) {
      if (call.method === 'subscription') this.subscriptions.push(call.params.path);
    }
    return received;
  }

  async *#tellZones(signal: AbortSignal): AsyncGenerator<ZoneConfig> {
    if (this.zoneOrders !== undefined) yield this.zoneOrders;
    if (!signal.aborted) await once(signal, 'abort');
  }

  async *#tellPacks(signal: AbortSignal): AsyncGenerator<PackDeployments> {
    if (this.packOrders !== undefined) yield this.packOrders;
    if (!signal.aborted) await once(signal, 'abort');
  }

  async *#tellAlerts(signal: AbortSignal): AsyncGenerator<FallbackConfig> {
    if (this.alertOrders !== undefined) yield this.alertOrders;
    if (!signal.aborted) await once(signal, 'abort');
  }

  #connection(socket: WebSocket): AgentConnection {
    const serverNonce = this.drawNonce();
    let nonces: SessionNonces | undefined;
    return {
      challenge: async (request) => {
        const agentNonce = request?.nonce ?? new Uint8Array();
        nonces = { agentNonce, serverNonce, binding: new Uint8Array() };
        return this.#challenge(nonces);
      },
      open: async (proof) => this.#open(nonces, proof),
      enrol: async () => {
        throw new AppError('FORBIDDEN', 'Nobody joins this server.');
      },
      confirm: async () => undefined,
      changeKey: async () => undefined,
      end: () => undefined,
      announce: async (announcement) => this.#announce(announcement),
      report: (report) => this.#commit(report, socket),
      desired: (signal) => this.#watch(signal),
      zones: (_, signal) => this.#tellZones(signal),
      confirmZones: async (taken) => void this.zonesTaken.push(taken),
      requests: (signal) => this.desk.follow('', signal),
      answer: (answer) => void this.desk.answer('', answer),
      alerts: (signal) => this.#tellAlerts(signal),
      packs: (_, signal) => this.#tellPacks(signal),
      packTexts: async (hashes) => this.packTexts(hashes),
      reportAppliedPacks: async (taken) => void this.packsTaken.push(taken),
      async *enforcement(signal) {
        yield { switch: null, waivers: [] };
        if (!signal.aborted) await once(signal, 'abort');
      },
      confirmSwitch: async () => undefined,
      reportNotifications: async (told) => void this.alertsTold.push(told),
      askAlerts: async () => {
        throw new AppError('NOT_FOUND', 'This server knows of no alerts.');
      },
    };
  }

  #challenge(nonces: SessionNonces) {
    const link = { endorsement: new Uint8Array(), endorsedBy: '', isRetired: false };
    const keys = [{ ...link, publicKey: this.#signer.publicKey }];
    const signature = this.#signer.sign(serverTranscript(nonces, this.fingerprint, keys));
    const { serverNonce: nonce } = nonces;
    const { protocol, fingerprint: keyId } = this;
    return { protocol, nonce, serverTimeMs: Date.now(), keyId, keys, signature };
  }

  #open(nonces: SessionNonces | undefined, proof: SessionProof) {
    if (proof.protocol !== this.protocol) {
      throw new AppError(
        'INVALID',
        `This server speaks protocol ${this.protocol}, the agent ${proof.protocol}; update the agent.`,
      );
    }
    if (nonces === undefined || !isSigned(nonces, proof))
      throw new AppError('UNAUTHENTICATED', 'The signature is wrong.');
    const nodeId = nodeIdOf(proof.publicKey);
    if (!this.enrolled.has(nodeId)) {
      throw new AppError('UNAUTHENTICATED', `This server does not know the node ${nodeId}.`);
    }
    this.sessions.push(proof);
    const received = this.tellReceived ? this.#received() : [];
    const ticket = makeTicket(Date.now(), randomBytes(16));
    const admission = 'active' as const;
    return { nodeId, serverTimeMs: Date.now(), admission, ticket, isKeyAsked: false, received };
  }

  #received(): ReceivedRange[] {
    return this.reports.map(({ epoch, sequence }) => ({ epoch, first: sequence, last: sequence }));
  }

  #announce({ epoch, series }: Announcement): void {
    const known = this.#series.get(epoch) ?? new Map<number, Series>();
    this.#series.set(epoch, known);
    for (const one of series) known.set(one.slot, one);
  }

  async #commit(report: Report, socket: WebSocket) {
    const { epoch, sequence } = report;
    await this.beforeCommit(report);
    if (socket.readyState !== socket.OPEN) throw new AppError('BUSY', 'The socket is gone.');
    const key = `${epoch} ${sequence}`;
    if (this.#keys.has(key)) this.repeats += 1;
    else this.reports.push(report);
    this.#keys.add(key);
    await this.beforeAcknowledgement(report);
    return { epoch, sequence };
  }

  async *#watch(signal: AbortSignal): AsyncGenerator<DesiredState> {
    let changed = true;
    let wake = () => {};
    const tell = () => {
      changed = true;
      wake();
    };
    this.#watchers.add(tell);
    signal.addEventListener('abort', tell);
    try {
      while (!signal.aborted) {
        if (changed) {
          changed = false;
          yield this.#desired;
          continue;
        }
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    } finally {
      this.#watchers.delete(tell);
    }
  }
}

function isSigned(nonces: SessionNonces, proof: SessionProof): boolean {
  return isSignedBy(proof.publicKey, agentTranscript(nonces, proof), proof.signature);
}
