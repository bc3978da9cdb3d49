import type { HandlerContext, HandlerEvent } from '@/agent/packs/define-handler';
import type { PackedHandler } from '@/agent/packs/handler-loader';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Json } from '@/common/base/json';
import type { Log } from '@/common/base/log';
import { seededRandom } from '@/common/base/random';
import { templateLanguage } from '@/common/expression/jinja/template-language';
import { createTextTemplate } from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import { fromJson } from '@/common/expression/json';
import { eventData } from './event-data';

export interface HandlerTools {
  readonly clock: Clock;
  readonly log: Log;
  readonly node: () => HandlerContext['node'];
  readonly variables: HandlerContext['variables'];
  /** Records a handler run in the timeline. */
  readonly ran: (text: string) => void;
}

/** A handler's status. */
export interface HandlerReport {
  /** `mail.mail` */
  readonly id: string;
  readonly summary: string;
  readonly on: readonly string[];
  /** `idle`: no matching event yet; `broken`: its file is invalid. */
  readonly state: 'idle' | 'ok' | 'error' | 'broken';
  /** The last result or error. */
  readonly text: string;
  readonly lastMs: number | null;
  /** Events handled since the agent started. */
  readonly handled: number;
  readonly failed: number;
  /** Events dropped because the queue was full. */
  readonly dropped: number;
}

const TIMEOUT_MS = 30_000;
const WAITING_MAX = 100;
/** A check handler may run every second, which would flood the timeline. */
const REPORT_INTERVAL_MS = 60_000;
const REPORTED_LENGTH = 300;

/** A handler and its pending events. Handler failures do not propagate. */
export class HandlerQueue {
  readonly #tools: HandlerTools;
  readonly #waiting: HandlerEvent[] = [];
  #packed: PackedHandler;
  #isBusy = false;
  #last: Pick<HandlerReport, 'state' | 'text' | 'lastMs'> = {
    state: 'idle',
    text: '',
    lastMs: null,
  };
  #handled = 0;
  #failed = 0;
  #dropped = 0;
  #reportedMs = Number.NEGATIVE_INFINITY;
  #unreported = 0;

  constructor(tools: HandlerTools, packed: PackedHandler) {
    this.#tools = tools;
    this.#packed = packed;
  }

  /** Applies a change to the handler's file or pack parameters. */
  use(packed: PackedHandler): void {
    this.#packed = packed;
  }

  enqueue(happening: HandlerEvent): void {
    if (!this.#concerns(happening)) return;
    if (this.#waiting.length >= WAITING_MAX) {
      this.#waiting.shift();
      this.#dropped += 1;
    }
    this.#waiting.push(happening);
    if (!this.#isBusy) void this.#work();
  }

  report(): HandlerReport {
    const { id, handler, fault } = this.#packed;
    const { summary = '', on = [] } = handler ?? {};
    const counts = { handled: this.#handled, failed: this.#failed, dropped: this.#dropped };
    const broken = { state: 'broken', text: fault } as const;
    return { id, summary, on, ...this.#last, ...(handler === undefined ? broken : {}), ...counts };
  }

  #concerns(happening: HandlerEvent): boolean {
    const { handler } = this.#packed;
    if (handler === undefined || !handler.on.includes(happening.on)) return false;
    try {
      return handler.if?.(happening, this.#context(happening)) ?? true;
    } catch (error) {
      this.#fail(error);
      return false;
    }
  }

  async #work(): Promise<void> {
    this.#isBusy = true;
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      try {
        const text = await this.#handle(next);
        this.#handled += 1;
        this.#last = { state: 'ok', text, lastMs: this.#tools.clock.wallMs() };
      } catch (error) {
        this.#fail(error);
      }
      this.#reportRuns();
    }
    this.#isBusy = false;
  }

  async #handle(happening: HandlerEvent): Promise<string> {
    const { handler } = this.#packed;
    if (handler === undefined) return '';
    const { clock } = this.#tools;
    const { timeoutMs = TIMEOUT_MS } = handler;
    const time = new AbortController();
    let cancel = () => {};
    const late = new Promise<never>((_, reject) => {
      cancel = clock.after(timeoutMs, () => {
        time.abort();
        reject(new Error(`timed out after ${timeoutMs / 1_000} s`));
      });
    });
    try {
      const context = { ...this.#context(happening), signal: time.signal };
      return String(await Promise.race([handler.handle(happening, context), late]));
    } finally {
      cancel();
    }
  }

  #context(happening: HandlerEvent): Omit<HandlerContext, 'signal'> {
    const { clock, variables } = this.#tools;
    const { parameters, pack, template } = this.#packed;
    const node = this.#tools.node();
    const wallMs = clock.wallMs();
    const write = (name: string) => {
      const source = template(name);
      if (source === undefined) throw new Error(`The pack ${pack} has no file templates/${name}.`);
      return renderTemplate(source, eventData(happening, { node, wallMs }), clock);
    };
    return { parameters, node, wallMs, variables, write };
  }

  /** Reports the last result and the number of runs since the previous report. */
  #reportRuns(): void {
    const { clock, ran } = this.#tools;
    this.#unreported += 1;
    if (clock.nowMs() - this.#reportedMs < REPORT_INTERVAL_MS) return;
    const { state, text } = this.#last;
    const [line = ''] = text.trim().split('\n', 1);
    const often = this.#unreported === 1 ? '' : ` ${this.#unreported} times`;
    const end = `${state === 'error' ? ', which failed' : ''}${line === '' ? '' : `: ${line}`}`;
    ran(`ran the handler ${this.#packed.id}${often}${end}`.slice(0, REPORTED_LENGTH));
    this.#reportedMs = clock.nowMs();
    this.#unreported = 0;
  }

  #fail(error: unknown): void {
    const { clock, log } = this.#tools;
    const text = messageOf(error);
    this.#failed += 1;
    // Log a repeated error only once.
    if (this.#last.state !== 'error' || this.#last.text !== text) {
      log.warn('a handler failed', { handler: this.#packed.id, reason: text });
    }
    this.#last = { state: 'error', text, lastMs: clock.wallMs() };
  }
}

/**
 * Renders a Jinja template with these values and trims the result.
 * @throws {ExpressionError} with the line and column of the error
 */
function renderTemplate(
  source: string,
  data: Readonly<Record<string, Json>>,
  clock: Clock,
): string {
  const values = new Map(Object.entries(data).map(([name, value]) => [name, fromJson(value)]));
  const scope = variableScope(values);
  const around = { scope, clock, random: seededRandom(clock.wallMs()) };
  return createTextTemplate(source, templateLanguage()).render(around).text.trim();
}
