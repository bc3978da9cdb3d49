import { connect, isIP, type Socket } from 'node:net';
import type { Clock } from '@/common/base/clock';
import { hasErrno } from '@/common/node/atomic-file';
import type { StreamFailure } from '../gossip/stream-failure';
import type { Decrypted, FrameCipher } from './frame-cipher';
import type { PeerFilter } from './peer-filter';
import { RecordReader, recordBytes } from './record-reader';
import type { SocketAddress } from './socket-address';
import { decodeBody, encodeBody, type StreamBody } from './stream-body';
import type { StreamLimits } from './stream-limits';
import type { DropCause, TransportCounters } from './transport-counters';

export interface StreamClientOptions {
  readonly clock: Clock;
  readonly sealing: FrameCipher;
  readonly reach: PeerFilter;
  readonly counters: TransportCounters;
  readonly limits: StreamLimits;
  /** The source address if the agent listens on a single one, to match its datagrams. */
  readonly speaksFrom?: string | undefined;
}

export interface OutgoingRequest {
  readonly to: SocketAddress;
  /** The zone whose key encrypts the request. */
  readonly zone: string;
  readonly body: StreamBody;
  readonly timeoutMs: number;
}

/** An authenticated response, bound to its request. */
export interface StreamResult extends Pick<Decrypted, 'seal' | 'zone'> {
  readonly bytes: Uint8Array;
  /** Open and paused, with any data after the response. The caller closes it. */
  readonly socket: Socket;
}

/**
 * Sends one request on a new stream and responds to at most one challenge. `done` is called once.
 * @returns a function that cancels it
 */
export function requestByStream(
  request: OutgoingRequest,
  options: StreamClientOptions,
  done: (answer: StreamResult | StreamFailure) => void,
): () => void {
  const { clock, sealing, reach, counters, limits } = options;
  const sealed = reach.spansTo(request.to.host)
    ? sealing.encryptRequest(encodeBody(request.body), request.zone)
    : undefined;
  if (sealed === undefined) {
    return clock.after(0, () => done('keyless'));
  }
  counters.streamsOut += 1;
  const socket = connect({ ...request.to, ...sourceOf(request, options), noDelay: true });
  let reader = new RecordReader(limits.answerBytes);
  let isChallenged = false;
  let isOver = false;
  const finish = (answer: StreamResult | StreamFailure) => {
    if (isOver) return;
    isOver = true;
    cancelDeadline();
    socket.pause().removeAllListeners('data');
    if (typeof answer === 'string') socket.destroy();
    done(answer);
  };
  const cancelDeadline = clock.after(request.timeoutMs, () => finish('timeout'));
  let isConnected = false;
  socket.on('error', (error) => finish(isConnected ? 'unanswered' : failureOf(error)));
  socket.once('close', () => finish(isConnected ? 'unanswered' : 'unreachable'));
  socket.once('connect', () => {
    isConnected = true;
    const cause = reach.againstHost(socket);
    if (cause !== undefined) {
      counters.drop(cause);
      return finish('unanswered');
    }
    write(sealed.frame);
  });
  socket.on('data', (chunk: Buffer) => {
    counters.streamBytesIn += chunk.length;
    reader.push(chunk);
    const complete = reader.done();
    if (reader.isTooLarge) return drop('too-large');
    if (complete !== undefined) onRecord(complete.record, complete.rest);
  });

  const onRecord = (record: Buffer, rest: Buffer) => {
    const opened = sealed.open(record);
    if (typeof opened === 'string') return drop(opened);
    if (opened.plaintext.length === 0 && !isChallenged) {
      isChallenged = true;
      reader = new RecordReader(limits.answerBytes);
      return write(sealed.meet(record));
    }
    const body = decodeBody(opened.plaintext);
    if (body === undefined) return drop('malformed');
    if (rest.length > 0) socket.pause().unshift(rest);
    finish({ seal: opened.seal, zone: opened.zone, bytes: body.bytes, socket });
  };

  function write(frame: Buffer): void {
    const record = recordBytes(frame);
    counters.streamBytesOut += record.length;
    socket.write(record);
  }

  function drop(cause: DropCause): void {
    counters.drop(cause);
    finish('unreachable');
  }

  return () => finish('unreachable');
}

/** Firewalls allow known source addresses. The source must have the destination's IP version. */
function sourceOf({ to }: OutgoingRequest, { speaksFrom = '' }: StreamClientOptions) {
  const isUsable = isIP(speaksFrom) !== 0 && isIP(speaksFrom) === isIP(to.host);
  return isUsable ? { localAddress: speaksFrom } : {};
}

function failureOf(error: Error): StreamFailure {
  if (hasErrno(error, 'ECONNREFUSED')) return 'refused';
  return hasErrno(error, 'ETIMEDOUT') ? 'timeout' : 'unreachable';
}
