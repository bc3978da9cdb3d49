import { setImmediate } from 'node:timers/promises';
import { messageOf } from '@/common/base/errors';
import type { FallbackConfig } from '@/common/protocol/fallback-config';
import { ReceivedSecrets } from '@/server/fleet/nodes/received-secret-store';
import { Mailbox } from '@/server/platform/live/mailbox';
import {
  FallbackConfigCache,
  type FallbackConfigCacheDeps,
  type FallbackConfigOf,
} from './fallback-config-cache';

/** Batches simultaneous changes. */
const BATCH_DELAY_MS = 2_000;
/**
 * Without gossip, every node receives its zone's alerts. Pacing the rounds keeps a fleet-wide
 * problem from occupying the server with them.
 */
const BYTES_PER_MS = 2_000;
const PAUSE_MS_MAX = 300_000;
/** For agents that do not know rotas, the configuration also changes with time. */
const REFRESH_MS = 3_600_000;

interface Follower {
  readonly nodeId: string;
  /** Its current configuration; absent before the first. */
  text?: string;
  readonly send: (config: FallbackConfig) => void;
}

/**
 * Pushes fallback configuration. One shared listener wakes only nodes whose configuration changed.
 */
export class FallbackConfigFeed {
  readonly #deps: FallbackConfigCacheDeps;
  readonly #cache: FallbackConfigCache;
  readonly #received: ReceivedSecrets;
  readonly #followers = new Set<Follower>();
  #listening: AbortController | undefined;
  #pausedUntilMs = 0;

  constructor(deps: FallbackConfigCacheDeps) {
    this.#deps = deps;
    this.#cache = new FallbackConfigCache(deps);
    this.#received = new ReceivedSecrets(deps);
  }

  /** Streams a node's configuration until `signal` aborts. */
  async *follow(nodeId: string, signal: AbortSignal): AsyncGenerator<FallbackConfig> {
    using mailbox = new Mailbox<FallbackConfig>(signal);
    const follower: Follower = { nodeId, send: (config) => mailbox.put('', config) };
    using _ = this.#enlist(follower);
    push(follower, await this.#cache.read(this.#deps.clock.nowMs()));
    for await (const configs of mailbox) {
      const channels = configs.flatMap((config) => config.channels);
      // `flush` does not wait for the database.
      void this.#received.record(
        nodeId,
        channels.map(({ name }) => ({ kind: 'channel', name })),
      );
      yield* configs;
    }
  }

  /** Pushes the current configuration without the usual delay. */
  async flush(): Promise<void> {
    if (this.#followers.size === 0) return;
    await this.#renew(this.#deps.clock.nowMs());
    // The subscriptions write to their sockets in microtasks.
    await setImmediate();
  }

  #enlist(follower: Follower): Disposable {
    if (this.#followers.size === 0) {
      this.#listening = new AbortController();
      void this.#listen(this.#listening.signal);
      void this.#refresh(this.#listening.signal);
    }
    this.#followers.add(follower);
    return {
      [Symbol.dispose]: () => {
        this.#followers.delete(follower);
        if (this.#followers.size === 0) this.#listening?.abort();
      },
    };
  }

  async #listen(signal: AbortSignal): Promise<void> {
    const { bus, clock } = this.#deps;
    for await (const _ of bus.follow(['alerts', 'zones', 'resync'], signal)) {
      const pauseMs = this.#pausedUntilMs - clock.nowMs() - BATCH_DELAY_MS;
      if (pauseMs > 0) await this.#pause(pauseMs, signal);
      const changedMs = clock.nowMs();
      do await this.#pause(BATCH_DELAY_MS, signal);
      while (!signal.aborted && !(await this.#renew(changedMs)));
    }
  }

  async #refresh(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#pause(REFRESH_MS, signal);
      if (!signal.aborted) await this.#renew(this.#deps.clock.nowMs());
    }
  }

  #pause(delayMs: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const end = () => {
        cancel();
        signal.removeEventListener('abort', end);
        resolve();
      };
      const cancel = this.#deps.clock.after(delayMs, end);
      signal.addEventListener('abort', end);
    });
  }

  /** @returns false if a retry is needed */
  async #renew(changedMs: number): Promise<boolean> {
    try {
      const configOf = await this.#cache.read(changedMs);
      // New subscribers receive this configuration or a later one.
      let sentBytes = 0;
      for (const one of this.#followers)
        if (one.text !== undefined) sentBytes += push(one, configOf);
      this.#pausedUntilMs =
        this.#deps.clock.nowMs() + Math.min(PAUSE_MS_MAX, sentBytes / BYTES_PER_MS);
      return true;
    } catch (error) {
      this.#deps.log.warn('failed to read the fallback configuration', {
        reason: messageOf(error),
      });
      return false;
    }
  }
}

/** @returns about how many bytes were sent */
function push(follower: Follower, configOf: FallbackConfigOf): number {
  const { config, text } = configOf(follower.nodeId);
  const isChanged = text !== follower.text;
  if (isChanged) follower.send(config);
  follower.text = text;
  return isChanged ? text.length : 0;
}
