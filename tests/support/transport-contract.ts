import { expect, test } from 'vitest';
import type {
  Broadcast,
  Packet,
  StreamRequest,
  StreamResponse,
} from '@/agent/cluster/gossip/message';
import type { StreamFailure } from '@/agent/cluster/gossip/stream-failure';
import type { Receiver, Sender, Transport } from '@/agent/cluster/gossip/transport';
import { seededRandom } from '@/common/base/random';
import { GossipSamples } from './gossip-samples';

/** Two members connected by any transport. */
export interface TransportPair {
  readonly one: Transport;
  readonly other: Transport;
  readonly oneAddress: string;
  readonly otherAddress: string;
  /** The sender ID by which the other member knows the first. */
  readonly oneSeal: string;
  /** The zone whose key encrypts; empty for plaintext. */
  readonly zone: string;
  /** Advances time until the condition holds, or fails on timeout. */
  until(isSo: () => boolean): Promise<void>;
  close(): void | Promise<void>;
}

/** Contract tests for both the socket and the simulated transport. */
export function transportContract(open: () => Promise<TransportPair>): void {
  const scene = async (act: (pair: TransportPair, other: Heard) => void | Promise<void>) => {
    const pair = await open();
    try {
      const other = new Heard();
      pair.one.listen(new Heard());
      pair.other.listen(other);
      await act(pair, other);
    } finally {
      await pair.close();
    }
  };

  test('a packet arrives unchanged and identifies its sender', () =>
    scene(async (pair, other) => {
      const ping = { kind: 'ping', sequence: 7, target: some().id(), broadcasts: [] } as const;
      pair.one.send(pair.otherAddress, ping);
      await pair.until(() => other.packets.length > 0);
      expect(other.packets).toEqual([
        { from: { seal: pair.oneSeal, zone: pair.zone, address: pair.oneAddress }, packet: ping },
      ]);
    }));

  test('broadcasts that exactly fill the size budget fit in a packet', () =>
    scene(async (pair, other) => {
      const broadcasts = newsThatFits(pair.one);
      const target = some().id();
      const address = 'x'.repeat(64);
      pair.one.send(pair.otherAddress, {
        kind: 'ping-req',
        sequence: 1,
        target,
        address,
        broadcasts: broadcasts,
      });
      await pair.until(() => other.packets.length > 0);
      expect(other.packets.map(({ packet }) => packet.broadcasts)).toEqual([broadcasts]);
    }));

  test('a request gets a response from its target', () =>
    scene(async (pair, other) => {
      const request = { kind: 'ping', target: some().id() } as const;
      other.answer = { kind: 'declined', reason: 'not I' };
      const answers = ask(pair, pair.otherAddress, request);
      await pair.until(() => answers.length > 0);
      expect(answers).toEqual([other.answer]);
      expect(other.requests.map((heard) => heard.request)).toEqual([request]);
      expect(other.requests[0]?.from.seal).toBe(pair.oneSeal);
    }));

  test('a list of hundreds of members fits in one response', () =>
    scene(async (pair, other) => {
      const samples = some();
      const broadcasts = Array.from({ length: 500 }, () => samples.news());
      other.answer = { kind: 'exchanged', broadcasts: broadcasts };
      const answers = ask(pair, pair.otherAddress, { kind: 'ping', target: samples.id() });
      await pair.until(() => answers.length > 0);
      expect(answers).toEqual([other.answer]);
    }));

  test('a request to a closed port fails promptly', () =>
    scene(async (pair) => {
      const answers = ask(pair, '127.0.0.1:9', { kind: 'ping', target: some().id() });
      await pair.until(() => answers.length > 0);
      expect(answers).toEqual(['refused']);
    }));
}

/** Records what one member received. */
class Heard implements Receiver {
  readonly packets: { readonly from: Sender; readonly packet: Packet }[] = [];
  readonly requests: { readonly from: Sender; readonly request: StreamRequest }[] = [];
  answer: StreamResponse = { kind: 'pong' };

  packet(from: Sender, packet: Packet): void {
    this.packets.push({ from, packet });
  }

  request(from: Sender, request: StreamRequest): StreamResponse {
    this.requests.push({ from, request });
    return this.answer;
  }
}

const some = () => new GossipSamples(seededRandom(21));

function ask({ one }: TransportPair, to: string, request: StreamRequest) {
  const answers: (StreamResponse | StreamFailure)[] = [];
  one.request(to, request, 2_000, (answer) => answers.push(answer));
  return answers;
}

/** Events, with the last one padded to fill the remaining space. */
function newsThatFits(transport: Transport): Broadcast[] {
  const samples = some();
  const [from, signature] = [samples.id(), samples.bytes(64)];
  const lineage = { firstKey: samples.bytes(32), successions: [] };
  const eventOf = (length: number): Broadcast => ({
    kind: 'event',
    event: { id: 'a'.repeat(32), type: 'x', payload: 'y'.repeat(length), from, atMs: 1 },
    lineage,
    signature,
  });
  const fits = (broadcasts: readonly Broadcast[]) =>
    broadcasts.reduce((sum, one) => sum + transport.sizeOf(one), 0) <= transport.broadcastBytesMax;
  const first = [eventOf(512), eventOf(200)];
  const lengths = Array.from({ length: 513 }, (_, length) => length);
  const longest = lengths.findLast((length) => fits([...first, eventOf(length)]));
  if (longest === undefined || longest === 512) throw new Error('not the case that is meant');
  return [...first, eventOf(longest)];
}
