import type { Heartbeat } from '@/common/alerting/channel';
import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { requestUrl } from '@/common/node/http-client';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { Database, Sql } from '@/server/db/database';
import { deleteSetting, saveSetting } from './alert-settings-store';

export interface HeartbeatSenderDeps {
  readonly database: Database;
  readonly seal: SecretCipher;
  readonly clock: Clock;
  readonly log: Log;
  /** Whether this server evaluates alerts and can deliver them. */
  readonly isWorking: () => Promise<boolean>;
}

const NAME = 'heartbeat';
const EVERY_MS = 60_000;
const TIMEOUT_MS = 10_000;

/** A dead man's switch: requests the configured URL, if any, every minute while alerting works. */
export class HeartbeatSender {
  readonly #deps: HeartbeatSenderDeps;
  readonly #job: Job;
  #last: Heartbeat['last'] = null;

  constructor(deps: HeartbeatSenderDeps) {
    this.#deps = deps;
    this.#job = new Job({
      clock: deps.clock,
      pauseMs: EVERY_MS,
      run: (signal) => this.#beat(signal),
      onError: (reason) => deps.log.warn('failed to send heartbeat', { reason }),
    });
  }

  start(): void {
    this.#job.start();
  }

  stop(): Promise<void> {
    return this.#job.stop();
  }

  /** Shows the destination without the secret parts of the URL. */
  async show(): Promise<Heartbeat> {
    const url = await this.#url();
    return { host: url === undefined ? null : new URL(url).host, last: this.#last };
  }

  /** @param url empty for none */
  async save(sql: Sql, url: string): Promise<void> {
    this.#last = null;
    if (url === '') {
      await deleteSetting(sql, NAME);
      return;
    }
    await saveSetting(sql, NAME, this.#deps.seal.seal(NAME, url));
  }

  async #url(): Promise<string | undefined> {
    const { database, seal } = this.#deps;
    const setting = await database.prisma.alertSetting.findUnique({ where: { name: NAME } });
    return setting === null ? undefined : String(seal.open(NAME, setting.sealed));
  }

  async #beat(signal: AbortSignal): Promise<void> {
    const { clock, isWorking } = this.#deps;
    // A slow response must not delay the next heartbeat.
    this.#job.wakeWithin(EVERY_MS);
    const url = await this.#url();
    if (url === undefined || !(await isWorking()) || signal.aborted) return;
    const end = new AbortController();
    const abort = () => end.abort();
    const cancel = clock.after(TIMEOUT_MS, abort);
    signal.addEventListener('abort', abort, { once: true });
    try {
      const response = await requestUrl(url, { signal: end.signal, bytesMax: 0, truncates: true });
      this.#last = { atMs: clock.wallMs(), isTaken: response.ok, response: `${response.status}` };
    } catch {
      // The error message may contain the URL.
      this.#last = { atMs: clock.wallMs(), isTaken: false, response: 'no response' };
    } finally {
      cancel();
      signal.removeEventListener('abort', abort);
    }
  }
}
