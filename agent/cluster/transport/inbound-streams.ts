import type { Socket } from 'node:net';
import type { Cancel } from '@/common/base/clock';
import type { RequestReader } from './request-reader';
import type { StreamLimits } from './stream-limits';

/** An accepted stream. */
export interface InboundStream {
  readonly host: string;
  readonly reader: RequestReader;
  readonly cancelDeadline: Cancel;
  /** Few streams are read at once. An answered one only needs to close. */
  state: 'waits' | 'read' | 'answered';
  readSinceMs: number;
}

/**
 * Open streams in arrival order. Each address has a quota, so that unauthenticated clients cannot
 * block others.
 */
export class InboundStreams {
  readonly #limits: StreamLimits;
  readonly #bySocket = new Map<Socket, InboundStream>();

  constructor(limits: StreamLimits) {
    this.#limits = limits;
  }

  get all(): readonly (readonly [Socket, InboundStream])[] {
    return [...this.#bySocket];
  }

  get isAnyWaiting(): boolean {
    return this.all.some(([, { state }]) => state === 'waits');
  }

  add(socket: Socket, visitor: InboundStream): void {
    this.#bySocket.set(socket, visitor);
  }

  get(socket: Socket): InboundStream | undefined {
    return this.#bySocket.get(socket);
  }

  remove(socket: Socket): void {
    this.#bySocket.delete(socket);
  }

  /**
   * @returns the socket to close to admit another from this address, `self` to reject the new one,
   *   or undefined
   */
  blockersOf(host: string): Socket | 'self' | undefined {
    const counts = this.#hosts(() => true);
    if ((counts.get(host) ?? 0) >= this.#limits.visitorsEach) return 'self';
    if (this.#bySocket.size < this.#limits.visitors) return undefined;
    const most = Math.max(...counts.values());
    return this.all.find(([, visitor]) => counts.get(visitor.host) === most)?.[0];
  }

  /** @returns the waiting stream whose address holds the fewest slots */
  next(): readonly [Socket, InboundStream] | undefined {
    const read = this.#hosts(({ state }) => state === 'read');
    const count = [...read.values()].reduce((sum, each) => sum + each, 0);
    if (count >= this.#limits.streams) return undefined;
    let fewest = this.#limits.streamsEach;
    let next: readonly [Socket, InboundStream] | undefined;
    for (const [socket, visitor] of this.#bySocket) {
      const taken = read.get(visitor.host) ?? 0;
      if (visitor.state !== 'waits' || taken >= fewest) continue;
      fewest = taken;
      next = [socket, visitor];
    }
    return next;
  }

  #hosts(isCounted: (visitor: InboundStream) => boolean): Map<string, number> {
    const counts = new Map<string, number>();
    for (const visitor of this.#bySocket.values()) {
      if (isCounted(visitor)) counts.set(visitor.host, (counts.get(visitor.host) ?? 0) + 1);
    }
    return counts;
  }
}
