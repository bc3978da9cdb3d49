import type { Worker } from 'node:worker_threads';
import { messages } from '@electric-sql/pglite';
import { startWorker } from './start-worker';
import type {
  StatementFailure,
  StatementResult,
  ThreadMessage,
  ThreadRequest,
} from './thread-message';

export interface PgliteThreadEvents {
  /** A line of PostgreSQL's log. */
  readonly onLog: (line: string) => void;
  /** Called once if a ready thread exits for any reason but `close`. */
  readonly onDeath: (reason: string) => void;
}

/** The client of a `pglite-worker` thread, which handles one request at a time. */
export class PgliteThread {
  /** The output of `SELECT version()`. */
  version = '';

  readonly #worker: Worker;
  readonly #events: PgliteThreadEvents;
  readonly #exited: Promise<void>;
  readonly #ready = Promise.withResolvers<void>();
  #pending: PromiseWithResolvers<StatementResult> | undefined;
  #state: 'starting' | 'ready' | 'closing' | 'dead' = 'starting';
  #reason: string | undefined;

  /** Starts the thread. Use `ready` to wait for PostgreSQL. */
  static async start(directory: string, events: PgliteThreadEvents): Promise<PgliteThread> {
    return new PgliteThread(await startWorker(directory), events);
  }

  private constructor(worker: Worker, events: PgliteThreadEvents) {
    this.#worker = worker;
    this.#events = events;
    this.#worker.on('message', (message: ThreadMessage) => this.#onMessage(message));
    this.#worker.on('error', (error: Error) => this.#die(error.message));
    this.#exited = new Promise((resolve) => {
      this.#worker.once('exit', (code) => {
        this.#die(`it exited with code ${code}`);
        resolve();
      });
    });
  }

  /** @throws {ThreadExitedError} with PostgreSQL's message if it does not start */
  ready(): Promise<void> {
    return this.#ready.promise;
  }

  /**
   * @throws {messages.DatabaseError} if PostgreSQL rejects the statement
   * @throws {ThreadExitedError} if the thread exits before responding
   */
  ask(request: ThreadRequest): Promise<StatementResult> {
    if (this.#state === 'dead') return Promise.reject(new ThreadExitedError(this.#reason));
    if (this.#pending !== undefined) return Promise.reject(new Error('it is still busy'));
    this.#pending = Promise.withResolvers();
    if (request.kind === 'close') this.#state = 'closing';
    this.#worker.postMessage(request);
    return this.#pending.promise;
  }

  /** Terminates the thread immediately. Committed data is preserved. */
  async kill(reason: string): Promise<void> {
    this.#die(reason);
    await this.#worker.terminate();
    await this.#exited;
  }

  #onMessage(message: ThreadMessage): void {
    switch (message.kind) {
      case 'ready':
        this.version = message.version;
        if (this.#state === 'starting') this.#state = 'ready';
        this.#ready.resolve();
        break;
      case 'log':
        this.#events.onLog(message.line);
        break;
      case 'crashed':
        this.#die(message.reason);
        break;
      case 'result':
        this.#take()?.resolve(message.result);
        break;
      case 'failure':
        this.#take()?.reject(toDatabaseError(message.failure));
        break;
    }
  }

  #take(): PromiseWithResolvers<StatementResult> | undefined {
    const pending = this.#pending;
    this.#pending = undefined;
    return pending;
  }

  #die(reason: string): void {
    if (this.#state === 'dead') return;
    const wasReady = this.#state === 'ready';
    this.#state = 'dead';
    this.#reason = reason;
    this.#ready.reject(new ThreadExitedError(reason));
    this.#take()?.reject(new ThreadExitedError(reason));
    if (wasReady) this.#events.onDeath(reason);
  }
}

/** The thread exited. The outcome of an in-flight statement is unknown. */
export class ThreadExitedError extends Error {
  constructor(reason = 'the database is closed') {
    super(reason);
    this.name = 'ThreadDied';
  }
}

/** Rebuilds PGlite's error, because Prisma and application code match on class and SQLSTATE. */
function toDatabaseError({ message, ...fields }: StatementFailure): Error {
  if (fields.code === undefined) return new TypeError(message);
  return Object.assign(new messages.DatabaseError(message, message.length, 'error'), fields);
}
