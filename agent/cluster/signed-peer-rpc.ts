import { z } from 'zod';
import { parseJson } from '@/common/base/json';
import { moment } from '@/common/base/moment';
import { memberId } from '@/common/fleet/member';
import { type MemberSignatures, signerOfText } from './gossip/member-signature';
import type { PeerRpc, RpcHandler, RpcReceiver } from './peer-rpc';
import { ReplayWindow } from './transport/replay-window';
import type { RpcStreams } from './transport/rpc-streams';

export interface SignedPeerRpcDeps {
  readonly streams: Pick<RpcStreams, 'send' | 'serve'>;
  readonly keys: Pick<MemberSignatures, 'id' | 'signText'>;
  readonly epoch: { readonly valueMs: number };
}

const CONTEXT = 'opsbro gossip-letter v1';

/** `text` is the exact signed text; `proof` is base64. */
const signedRequest = z.object({ text: z.string(), proof: z.base64() });

const count = z.number().int().min(0);

const encodedRequest = z.object({
  topic: z.string(),
  to: memberId,
  /** The boot epochs of the receiver and the sender. */
  toEpochMs: moment,
  epochMs: moment,
  /** The sender's request sequence number in this run. */
  number: count,
  body: z.unknown(),
});

/** Maximum senders tracked for replay protection. */
const WRITERS_MAX = 4_096;

/**
 * Peer requests signed with the sender's key, because the zone key allows impersonation. Each is
 * accepted once, and only by the addressed run.
 */
export class SignedPeerRpc implements PeerRpc {
  readonly #deps: SignedPeerRpcDeps;
  readonly #replayWindows = new Map<string, ReplayWindow>();
  #number = 0;

  constructor(deps: SignedPeerRpcDeps) {
    this.#deps = deps;
  }

  send(to: RpcReceiver, topic: string, body: unknown): Promise<unknown> {
    const { epoch, keys, streams } = this.#deps;
    const [address = ''] = to.addresses;
    const written: z.input<typeof encodedRequest> = {
      topic,
      to: to.id,
      toEpochMs: to.bootEpochMs,
      epochMs: epoch.valueMs,
      number: this.#number++,
      body,
    };
    const text = JSON.stringify(written);
    const proof = Buffer.from(keys.signText(CONTEXT, text)).toString('base64');
    return streams.send(address, topic, { text, proof });
  }

  serve(topic: string, answer: RpcHandler): void {
    this.#deps.streams.serve(topic, (request) => {
      const read = this.#read(request);
      return read?.topic === topic ? answer({ id: read.from }, read.body) : undefined;
    });
  }

  /** @returns undefined for a request that is unsigned, misaddressed or replayed */
  #read(request: unknown) {
    const signed = signedRequest.safeParse(request);
    if (!signed.success) return undefined;
    const { proof, text } = signed.data;
    const written = encodedRequest.safeParse(parseJson(text));
    const from = signerOfText(CONTEXT, text, Buffer.from(proof, 'base64'));
    if (!written.success || from === undefined) return undefined;
    const { epoch, keys } = this.#deps;
    const { to, toEpochMs } = written.data;
    const isSelected = to === keys.id && toEpochMs === epoch.valueMs;
    return isSelected && this.#isNew(from, written.data) ? { ...written.data, from } : undefined;
  }

  #isNew(from: string, { epochMs, number }: z.output<typeof encodedRequest>): boolean {
    const known = this.#replayWindows.get(from);
    if (known !== undefined && epochMs < known.epochMs) return false;
    const window = known?.epochMs === epochMs ? known : new ReplayWindow(epochMs, -1);
    if (window.has(number)) return false;
    window.take(number);
    this.#replayWindows.delete(from);
    this.#replayWindows.set(from, window);
    const [longestSilent] = this.#replayWindows.keys();
    if (this.#replayWindows.size > WRITERS_MAX && longestSilent !== undefined) {
      this.#replayWindows.delete(longestSilent);
    }
    return true;
  }
}
