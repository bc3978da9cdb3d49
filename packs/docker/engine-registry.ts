import { z } from 'zod';
import { type Engine, ownerOf, podmanUsers } from '@/agent/collectors/containers/find-engines';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { steadyMs } from '@/agent/collectors/steady-time';
import { followClockStep } from './clock-step';
import { isTemporary } from './container-record';
import { engineHistory, RECENT_MS } from './container-tracker';
import { EventFeed } from './event-feed';
import { ImageCache } from './image-cache';
import { type EngineReading, readEngine } from './read-engine';

const savedEngine = engineHistory.extend({
  suffix: z.string(),
  /** Its containers should keep running, so it is missed if it disappears. */
  isExpected: z.boolean(),
  /** When it was first missed. */
  missedMs: z.number().optional(),
  /** How far the wall clock was ahead of the steady time at the last reading. */
  clockOffsetMs: z.number().optional(),
});

const savedEngines = z.record(z.string(), savedEngine);

const KEY = 'docker:engines';
/** Each request starts a socket-activated Podman, so one without containers is rarely asked. */
const IDLE_MS = 300_000;
const MISSED_MS = 30 * 86_400_000;

/** The event feeds and container histories of all engines, by socket. */
export class EngineRegistry {
  readonly #saved: z.output<typeof savedEngines>;
  readonly #feeds = new Map<string, EventFeed>();
  readonly #imageCaches = new Map<string, ImageCache>();
  readonly #idle = new Map<string, { readonly atMs: number; readonly reading: EngineReading }>();

  constructor({ memory }: CollectContext) {
    this.#saved = memory.get(KEY, savedEngines) ?? {};
  }

  /** @throws {ServiceError | EngineAccessError} */
  async read(context: CollectContext, engine: Engine, signal: AbortSignal): Promise<EngineReading> {
    const { host } = context;
    const { socket, suffix } = engine;
    const uid = ownerOf(socket);
    const idle = this.#idle.get(socket);
    if (idle && host.nowMs() - idle.atMs < IDLE_MS && !podmanUsers(host).has(uid ?? 0))
      return idle.reading;
    this.#idle.delete(socket);
    const feed = this.#feeds.get(socket) ?? new EventFeed();
    this.#feeds.set(socket, feed);
    const imageCache = this.#imageCaches.get(socket) ?? new ImageCache();
    this.#imageCaches.set(socket, imageCache);
    const known = this.#saved[socket];
    const sinceMs = host.wallMs();
    const history = known ?? { sinceMs, eventsMs: sinceMs - RECENT_MS, records: {} };
    const clockOffsetMs = sinceMs - steadyMs(host);
    if (known !== undefined) {
      followClockStep(known, clockOffsetMs - (known.clockOffsetMs ?? clockOffsetMs));
      known.clockOffsetMs = clockOffsetMs;
    }
    const task = { engine, feed, imageCache, history, isFirst: !known };
    const reading = await readEngine(context, task, signal);
    // Without lingering, a user's containers end with the session.
    const outlivesSessions = !uid || host.exists(`/var/lib/systemd/linger/${engine.user}`);
    const isExpected = Object.values(history.records).some(
      (record) =>
        (record.state === 'running' || (record.problemRuns > 0 && !record.isOld)) &&
        !isTemporary(record) &&
        (outlivesSessions || Boolean(record.config?.policy)),
    );
    this.#saved[socket] = { ...history, suffix, isExpected, missedMs: undefined, clockOffsetMs };
    const isBusy =
      reading.listed.some(({ State }) => State === 'running' || State === 'paused') ||
      reading.monitored.some(({ state, is_forgettable }) => state !== 'ok' && !is_forgettable);
    if (reading.kind === 'Podman' && uid !== undefined && !isBusy)
      this.#idle.set(socket, { atMs: host.nowMs(), reading });
    return reading;
  }

  isExpected({ socket }: Engine): boolean {
    return this.#saved[socket]?.isExpected === true;
  }

  /** Whether any engine besides the configured one is expected. */
  expectsOthers(main: Engine): boolean {
    return Object.entries(this.#saved).some(
      ([socket, { isExpected }]) =>
        isExpected && socket !== main.socket && ownerOf(socket) !== undefined,
    );
  }

  /**
   * Ends a run.
   * @param responded the engines that were read
   * @returns the names of the other engines' containers whose problems stay open
   */
  finish({ host, memory }: CollectContext, responded: readonly Engine[]): string[] {
    const unread = Object.entries(this.#saved).filter(
      ([socket]) => !responded.some((engine) => engine.socket === socket),
    );
    const names = unread.flatMap(([socket, saved]) => {
      this.#feeds.get(socket)?.close();
      this.#imageCaches.delete(socket);
      this.#idle.delete(socket);
      saved.missedMs ??= steadyMs(host);
      const hasLoggedOut = saved.suffix !== '' && !saved.isExpected && !host.exists(socket);
      if (hasLoggedOut || steadyMs(host) - saved.missedMs > MISSED_MS) delete this.#saved[socket];
      return Object.values(this.#saved[socket]?.records ?? {}).flatMap(({ name, problemRuns }) =>
        problemRuns > 0 ? `${name}${saved.suffix}` : [],
      );
    });
    // A copy, because the memory compares it with the next one.
    memory.set(KEY, JSON.parse(JSON.stringify(this.#saved)));
    return names;
  }

  close(): void {
    for (const feed of this.#feeds.values()) feed.close();
  }
}
