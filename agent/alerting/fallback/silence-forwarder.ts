import type { UplinkStatus } from '@/agent/uplink/uplink-status';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import type { AgentAlertRequest } from '@/common/protocol/node-alerts';
import type { AlertPeerSender, PeerRequestLink } from './alert-peer-sender';
import { endMsOf, type LocalSilence } from './local-silence';
import type { LocalSilenceStore } from './local-silence-store';

export interface SilenceForwarderDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly uplink: {
    status(): Pick<UplinkStatus, 'serverUrl' | 'state' | 'reason' | 'rejection'>;
    askAlerts(request: AgentAlertRequest): Promise<unknown>;
  };
  readonly silenceStore: LocalSilenceStore;
  readonly post: AlertPeerSender;
}

/** The shortest silence that the server accepts. */
const REST_MS_MIN = 60_000;
/** Permanent rejections. Errors unrelated to the silence are transient. */
const REFUSALS: readonly string[] = ['INVALID', 'CONFLICT', 'FORBIDDEN'];

export interface Receivers {
  /** The notifier and its standbys. */
  readonly ids: readonly string[];
  /** The node is unreachable and cannot report its own silences. */
  isSilent(nodeId: string): boolean;
}

/** Forwards local silences to the notifiers, and to the server when it returns. */
export class SilenceForwarder {
  readonly #deps: SilenceForwarderDeps;
  /** Peers may still hold a silence that was ended here. */
  #hasEnded = false;
  #isHanding = false;
  /** Other nodes' silences already forwarded to this server. */
  readonly #handed = new Set<string>();
  #connectedMs: number | undefined;

  constructor(deps: SilenceForwarderDeps) {
    this.#deps = deps;
  }

  look(selfId: string, live: PeerRequestLink | undefined, receivers: Receivers): void {
    const { silenceStore, clock, post, uplink } = this.#deps;
    const isConnected = uplink.status().state === 'connected';
    this.#connectedMs = isConnected ? (this.#connectedMs ?? clock.nowMs()) : undefined;
    if (isConnected) {
      // By then, all live nodes have reported to the server themselves.
      if (clock.nowMs() - (this.#connectedMs ?? 0) >= RETURN_MS_MAX) silenceStore.keepOnly(selfId);
      void this.#forwardToServer(selfId, receivers);
      return;
    }
    this.#handed.clear();
    const silences = [...silenceStore.of(selfId)];
    if (live === undefined || (silences.length === 0 && !this.#hasEnded)) return;
    const mark = JSON.stringify(silences);
    for (const id of receivers.ids)
      post.send(live, id, { request: { kind: 'silences', silences }, mark });
  }

  /**
   * Sends immediately and waits for all reachable receivers, because the host may be about to shut
   * down.
   */
  async sendToPeers(selfId: string, live: PeerRequestLink | undefined, { ids }: Receivers) {
    const { silenceStore, post } = this.#deps;
    const silences = [...silenceStore.of(selfId)];
    this.#hasEnded ||= silences.length === 0;
    if (live === undefined) return;
    await Promise.all(ids.map((id) => post.deliver(live, id, { kind: 'silences', silences })));
  }

  /**
   * The server owns a silence once it has it. Peers forward the silences of a node that has since
   * gone down.
   */
  async #forwardToServer(selfId: string, { isSilent }: Receivers): Promise<void> {
    const { silenceStore } = this.#deps;
    if (this.#isHanding) return;
    this.#isHanding = true;
    const others = silenceStore.nodeIds.filter((id) => id !== selfId && isSilent(id));
    const silences = [selfId, ...others].flatMap((nodeId) =>
      silenceStore.of(nodeId).map((one) => ({ nodeId, one })),
    );
    for (const { nodeId, one } of silences) {
      if (this.#handed.has(one.id)) continue;
      const isOwn = nodeId === selfId;
      const answer = await this.#forwardOne(nodeId, one, isOwn);
      if (answer === 'none') break;
      if (answer === 'early') continue;
      if (isOwn) silenceStore.end(selfId, one.id);
      else this.#handed.add(one.id);
    }
    this.#hasEnded = false;
    this.#isHanding = false;
  }

  /**
   * @returns `last` if the server's response is final; `early` if the node has just gone down and
   *   the server still considers it up
   */
  async #forwardOne(
    nodeId: string,
    one: LocalSilence,
    isOwn: boolean,
  ): Promise<'last' | 'early' | 'none'> {
    const { clock, log, uplink } = this.#deps;
    const { id, kind, reason } = one;
    const durationMs = Math.max(REST_MS_MIN, endMsOf(one) - clock.wallMs());
    try {
      await uplink.askAlerts({ ask: 'take-silence', nodeId, id, kind, reason, durationMs });
    } catch (error) {
      if (!AppError.is(error) || !REFUSALS.includes(error.code)) return 'none';
      if (error.code === 'FORBIDDEN' && !isOwn) return 'early';
      log.warn('the server rejected a silence', { nodeId, reason: messageOf(error) });
    }
    return 'last';
  }
}
