import type { HandlerEvent } from '@/agent/packs/define-handler';
import type { PackedHandler } from '@/agent/packs/handler-loader';
import { HandlerQueue, type HandlerReport, type HandlerTools } from './handler-queue';

/** Dispatches events to pack handlers, isolated from each other and from the agent. */
export class HandlerRunner {
  readonly #tools: HandlerTools;
  #lanes: ReadonlyMap<string, HandlerQueue> = new Map();

  constructor(tools: HandlerTools) {
    this.#tools = tools;
  }

  /** Replaces the set of handlers. Existing handlers keep their pending events. */
  use(handlers: readonly PackedHandler[]): void {
    const before = this.#lanes;
    this.#lanes = new Map(
      handlers.map((packed) => {
        const lane = before.get(packed.id) ?? new HandlerQueue(this.#tools, packed);
        lane.use(packed);
        return [packed.id, lane];
      }),
    );
  }

  dispatch(happening: HandlerEvent): void {
    for (const lane of this.#lanes.values()) lane.enqueue(happening);
  }

  reports(): readonly HandlerReport[] {
    return [...this.#lanes.values()].map((lane) => lane.report());
  }
}
