import { createSocket } from 'node:dgram';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '@/common/base/random';
import { JunkFrames } from './junk-frames';
import { sayByStream } from './support/one-stream';

export type JunkOrder = { readonly holdMs: number } & (
  | { readonly kind: 'datagrams'; readonly perSecond: number }
  /** Sent as fast as they are accepted, until done or timed out. */
  | { readonly kind: 'streams'; readonly count: number }
);

export interface JunkReport {
  readonly sent: number;
  readonly elapsedMs: number;
  /** Bytes received in response. */
  readonly answerBytes: number;
}

/** Sends junk to a member on request and exits with its parent. Arguments: port, seed. */
const [port = 0, seed = 1] = process.argv.slice(2).map(Number);
const TICK_MS = 5;
/** Generated in advance, so that sending is the only work. */
const KINDS = 4_000;
/** Above the concurrency limit per address, so that some streams queue. */
const STREAMS_AT_ONCE = 8;

const junk = new JunkFrames(seededRandom(seed));
const frames = Array.from({ length: KINDS }, () => junk.datagram());
const socket = createSocket('udp4');
let answerBytes = 0;
socket.on('error', () => undefined);
socket.on('message', ({ length }) => {
  answerBytes += length;
});

async function sendDatagrams(perSecond: number, holdMs: number): Promise<number> {
  const startMs = performance.now();
  let sent = 0;
  for (let elapsedMs = 0; elapsedMs < holdMs;) {
    await sleep(TICK_MS);
    elapsedMs = performance.now() - startMs;
    for (const due = Math.floor((elapsedMs / 1_000) * perSecond); sent < due; sent++) {
      const frame = frames[sent % KINDS];
      if (frame !== undefined) socket.send(frame, port, '127.0.0.1');
    }
  }
  return sent;
}

/** Each stream is fresh, since a repeated insider stream would be dropped before decoding. */
async function sendStreams(count: number, holdMs: number): Promise<number> {
  const endMs = performance.now() + holdMs;
  let sent = 0;
  const oneAfterAnother = async () => {
    while (sent < count && performance.now() < endMs) {
      sent++;
      const sizeBytes = await sayByStream(port, junk.stream());
      answerBytes += sizeBytes;
    }
  };
  await Promise.all(Array.from({ length: STREAMS_AT_ONCE }, oneAfterAnother));
  return sent;
}

async function obey(order: JunkOrder): Promise<void> {
  const startMs = performance.now();
  const sent = await (order.kind === 'datagrams'
    ? sendDatagrams(order.perSecond, order.holdMs)
    : sendStreams(order.count, order.holdMs));
  const elapsedMs = performance.now() - startMs;
  process.send?.({ sent, elapsedMs, answerBytes } satisfies JunkReport);
  answerBytes = 0;
}

process.on('message', (order: JunkOrder) => void obey(order));
process.on('disconnect', () => process.exit(0));
process.send?.('ready');
