import { z } from 'zod';
import {
  containerId,
  containerInspect,
  type EngineApi,
  type HostConfig,
} from '@/agent/collectors/containers/engine-api';
import { LineSplitter } from '@/agent/collectors/logs/line-splitter';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { parseJson } from '@/common/base/json';
import { isDeclared, isShortLived, lastingName } from './container-labels';
import { hidesStops } from './podman-stops';

/** Something that happened to a container, at the engine's time. */
export interface ContainerEvent {
  readonly action: string;
  readonly atMs: number;
  readonly id: string;
  readonly name: string;
  readonly isDeclared: boolean;
  readonly isShortLived: boolean;
  readonly exitCode: number;
  readonly signal: string;
  /** The status of a `health_status` event. */
  readonly health: string;
  /** The engine reports a stop as a plain exit. */
  mayBeStop?: boolean;
  /** Added to `create` while the container exists, because it may be gone at the next run. */
  config?: HostConfig;
}

/** What an engine reported since the last run. */
export interface EventBatch {
  readonly events: readonly ContainerEvent[];
  /** The time of the last event. */
  readonly untilMs: number;
}

interface FeedTimes {
  /** The `untilMs` of the last batch. */
  readonly sinceMs: number;
  readonly wallMs: number;
}

const engineEvent = z.object({
  Action: z.string(),
  Actor: z.object({ ID: containerId, Attributes: z.record(z.string(), z.unknown()) }),
  timeNano: z.number(),
  HealthStatus: z.string().optional(),
});

/** Podman says `died` and `remove`, and only Podman says `cleanup`. */
const ACTIONS = 'create attach start restart kill oom die died stop cleanup destroy remove'.split(
  ' ',
);
const FILTERS = encodeURIComponent('{"type":["container"]}');
const EVENTS_MAX = 20_000;
const INSPECTS_MAX = 200;
const LIMIT_MS = 3_000;
/** A time this far ahead is from before a backward step of the clock. */
const FUTURE_MS = 5_000;

/**
 * Reads an engine's events, which distinguish a stop from a crash. Docker keeps only its last 256,
 * which health checks displace within seconds, so it is followed. Podman stores its events and is
 * polled, so that its service can exit.
 */
export class EventFeed {
  #stream: AbortController | undefined;
  #events: ContainerEvent[] = [];
  /** Events up to this time were read before. */
  #sinceMs = 0;
  #untilMs = 0;
  #inspects = 0;
  /** Podman's events that were dated in the future when they were read, with their times. */
  readonly #early = new Map<string, number>();
  #hasPolled = false;

  /**
   * Docker also stops containers when it shuts down. So the events of a broken stream are dropped
   * and requested again, and only an engine that has not restarted still has them.
   */
  async follow(api: EngineApi, sinceMs: number): Promise<void> {
    if (api.podmanVersion !== undefined || this.#stream?.signal.aborted === false) return;
    const stream = new AbortController();
    this.#stream = stream;
    const connecting = AbortSignal.timeout(LIMIT_MS);
    const close = (): void => stream.abort();
    connecting.addEventListener('abort', close);
    const body = await api.open(this.#begin(sinceMs), stream.signal).catch(close);
    connecting.removeEventListener('abort', close);
    if (body)
      void this.#read(body, (event) => this.#inspect(api, event, stream)).then(close, close);
  }

  /** @returns `undefined` if events cannot be read */
  async take(api: EngineApi, times: FeedTimes, run: AbortSignal): Promise<EventBatch | undefined> {
    const { sinceMs, wallMs } = times;
    if (api.podmanVersion === undefined) {
      if (this.#sinceMs > wallMs + FUTURE_MS) this.#sinceMs = wallMs;
      return this.#stream?.signal.aborted === false ? this.#batch() : undefined;
    }
    const fromMs = sinceMs > wallMs + FUTURE_MS ? wallMs : sinceMs;
    try {
      const path = `${this.#begin(fromMs)}&stream=false`;
      await this.#read(await api.open(path, timeLimit(run, LIMIT_MS)), (event) => {
        event.mayBeStop = hidesStops(api);
      });
    } catch {
      // The events that were read let the next run continue.
      if (this.#untilMs === fromMs) return undefined;
    }
    return this.#withoutRepeats(this.#batch(), times);
  }

  /** After a backward step, Podman returns its earlier events until the clock has passed them. */
  #withoutRepeats({ events, untilMs }: EventBatch, { sinceMs, wallMs }: FeedTimes): EventBatch {
    const isFuture = (atMs: number): boolean => atMs > wallMs + FUTURE_MS;
    const keyOf = ({ id, action, atMs }: ContainerEvent): string => `${id} ${action} ${atMs}`;
    // What an earlier agent has read of them is not known.
    const isNew = (event: ContainerEvent): boolean =>
      event.atMs > sinceMs &&
      !this.#early.has(keyOf(event)) &&
      (this.#hasPolled || !isFuture(event.atMs));
    const fresh = events.filter(isNew);
    this.#hasPolled = true;
    for (const [key, atMs] of this.#early) if (atMs <= this.#sinceMs) this.#early.delete(key);
    for (const event of events) if (event.atMs > wallMs) this.#early.set(keyOf(event), event.atMs);
    const lastMs = events.findLast(({ atMs }) => atMs <= wallMs)?.atMs ?? 0;
    return {
      events: fresh,
      untilMs: isFuture(untilMs) ? Math.max(this.#sinceMs, lastMs) : untilMs,
    };
  }

  close(): void {
    this.#stream?.abort();
  }

  #begin(sinceMs: number): string {
    this.#events = [];
    this.#sinceMs = sinceMs;
    this.#untilMs = sinceMs;
    return `/events?since=${Math.floor(sinceMs / 1_000)}&filters=${FILTERS}`;
  }

  #batch(): EventBatch {
    this.#inspects = 0;
    return { events: this.#events.splice(0), untilMs: this.#untilMs };
  }

  async #read(body: AsyncIterable<Buffer>, onEvent?: (event: ContainerEvent) => void) {
    const splitter = new LineSplitter();
    for await (const chunk of body) {
      for (const { text } of splitter.lines(chunk)) {
        const event = parseEvent(text);
        if (event === undefined) throw new Error('invalid event');
        this.#add(event, onEvent);
      }
    }
  }

  #add(event: ContainerEvent, onEvent?: (event: ContainerEvent) => void): void {
    if (event.atMs <= this.#sinceMs) return;
    if (this.#events.length >= EVENTS_MAX) throw new Error('too many events');
    this.#untilMs = Math.max(this.#untilMs, event.atMs);
    if (!ACTIONS.includes(event.action) && event.health === '') return;
    this.#events.push(event);
    onEvent?.(event);
  }

  #inspect(api: EngineApi, event: ContainerEvent, { signal }: AbortController): void {
    if (event.action !== 'create' || signal.aborted || ++this.#inspects > INSPECTS_MAX) return;
    api.get(`/containers/${event.id}/json`, containerInspect, AbortSignal.timeout(LIMIT_MS)).then(
      ({ HostConfig }) => Object.assign(event, { config: HostConfig }),
      () => undefined,
    );
  }
}

function parseEvent(line: string): ContainerEvent | undefined {
  const { data } = engineEvent.safeParse(parseJson(line));
  if (data === undefined) return undefined;
  const { ID: id, Attributes: labels } = data.Actor;
  const name = /^\w[\w.-]{0,298}$/.exec(String(labels.name))?.[0] ?? id.slice(0, 12);
  // Docker appends the health status to the action.
  const [action = '', health = data.HealthStatus ?? ''] = data.Action.split(': ');
  return {
    action,
    health: action === 'health_status' ? health : '',
    atMs: data.timeNano / 1e6,
    id,
    name: lastingName(name, labels),
    isDeclared: isDeclared(labels),
    isShortLived: isShortLived(name, labels),
    exitCode: Number(labels.exitCode ?? labels.containerExitCode) || 0,
    signal: String(labels.signal ?? '').slice(0, 10),
  };
}
