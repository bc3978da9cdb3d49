import { z } from 'zod';
import { parseJson } from '@/common/base/json';
import type { EngineApi } from '../containers/engine-api';
import { timeLimit } from '../network/time-limit';
import type { ContainerPlace } from './container-log';
import { FirstOutput } from './first-output';
import { LineSplitter } from './line-splitter';

const LIMIT_MS = 2_000;
const EVENTS_MAX = 1_000;
const FILTERS = JSON.stringify({ type: ['container'], event: ['start', 'rename'] });

const engineEvent = z.object({
  Action: z.string(),
  Actor: z.object({ ID: z.string(), Attributes: z.object({ name: z.string() }) }),
  timeNano: z.number(),
});

/** A container started under a name, or was renamed to it. */
export interface NameEvent {
  readonly id: string;
  readonly isStart: boolean;
  readonly atMs: number;
}

/**
 * Finds the containers that used a name between two runs. Docker is also followed, because it keeps
 * only its last 256 events, and none across its restart.
 */
export class NameEvents {
  readonly firstOutput = new FirstOutput();
  /** Whether events were followed from the previous run to this one. */
  wasFollowing = false;
  #stream: AbortController | undefined;
  #name = '';
  #followed: NameEvent[] = [];

  /** @returns the events, possibly twice, and whether the engine responded */
  async between(
    place: ContainerPlace,
    { sinceMs, untilMs }: { readonly sinceMs: number; readonly untilMs: number },
    signal: AbortSignal,
  ): Promise<{ events: NameEvent[]; isKnown: boolean }> {
    const { api, name } = place;
    const isDocker = api.podmanVersion === undefined;
    const since = `since=${(sinceMs / 1_000).toFixed(3)}`;
    const end = isDocker ? `until=${(untilMs / 1_000).toFixed(3)}` : 'stream=false';
    const polled: NameEvent[] = [];
    let isKnown = true;
    try {
      for await (const event of eventsOf(api, name, `${since}&${end}`, timeLimit(signal, LIMIT_MS)))
        if (polled.push(event) >= EVENTS_MAX) break;
    } catch {
      isKnown = false;
    }
    if (name !== this.#name) this.close();
    this.wasFollowing = this.#stream !== undefined;
    this.#followed = this.#followed.filter(({ atMs }) => atMs >= sinceMs);
    if (isDocker && isKnown && this.#stream === undefined) void this.#follow(place, since);
    const events = [...this.#followed, ...polled];
    return { events: events.filter(({ atMs }) => atMs >= sinceMs && atMs < untilMs), isKnown };
  }

  close(): void {
    this.#stream?.abort();
    this.#stream = undefined;
    this.#followed = [];
    this.firstOutput.close();
  }

  async #follow(place: ContainerPlace, query: string): Promise<void> {
    const { api, name } = place;
    const stream = new AbortController();
    this.#stream = stream;
    this.#name = name;
    try {
      for await (const event of eventsOf(api, name, query, stream.signal)) {
        if (this.#followed.length < EVENTS_MAX) this.#followed.push(event);
        if (event.isStart) void this.firstOutput.watch(place, event.id);
      }
    } catch {
      // The next run connects again.
    }
    if (this.#stream === stream) this.#stream = undefined;
  }
}

async function* eventsOf(
  api: EngineApi,
  name: string,
  query: string,
  signal: AbortSignal,
): AsyncGenerator<NameEvent> {
  const splitter = new LineSplitter();
  const path = `/events?${query}&filters=${encodeURIComponent(FILTERS)}`;
  for await (const chunk of await api.open(path, signal)) {
    for (const { text } of splitter.lines(chunk)) {
      const { Action, Actor, timeNano } = engineEvent.parse(parseJson(text));
      if (Actor.Attributes.name === name)
        yield { id: Actor.ID, isStart: Action === 'start', atMs: timeNano / 1e6 };
    }
  }
}
