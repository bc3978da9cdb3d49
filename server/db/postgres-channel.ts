import { randomUUID } from 'node:crypto';
import { Client } from 'pg';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { BODY_BYTES_MAX } from '@/server/db/channel';
import type { Channel, Follower, OtherServer } from './channel';
import type { Sql } from './database';
import type { PostgresAddress } from './postgres-address';

export interface PostgresChannelDeps {
  readonly address: PostgresAddress;
  readonly clock: Clock;
  readonly log: Log;
}

const NAME = 'opsbro';
/** The application name prefix by which servers discover each other. */
const APPLICATION = 'opsbro server ';
const HEARTBEAT_MS = 5_000;
const RETRY_MS_MIN = 200;
const RETRY_MS_MAX = 5_000;
const STATEMENT_LIMIT_MS = 5_000;
const PUBLISH_BATCH_MAX = 200;
const OUTGOING_MAX = 10_000;

/** Messages are `<server> <topic> <body>`. This topic reports lost messages. */
const GAP = 'gap';

/**
 * LISTEN and NOTIFY on a dedicated connection. Followers are notified of possible losses when any
 * server's connection fails, or a server disappears, perhaps between a commit and its message.
 */
export class PostgresChannel implements Channel {
  readonly isShared = true;
  readonly id = randomUUID().slice(0, 8);
  #keyId = '';
  readonly #deps: PostgresChannelDeps;
  readonly #followers = new Map<string, Set<Follower>>();
  #client: Client | undefined;
  #outgoing: string[] = [];
  #isPublishing = false;
  #isClosed = false;
  /** As of the last heartbeat. */
  #others: readonly OtherServer[] = [];
  #cancel: Cancel = () => undefined;

  static async open(deps: PostgresChannelDeps): Promise<PostgresChannel> {
    const channel = new PostgresChannel(deps);
    await channel.#connect();
    return channel;
  }

  private constructor(deps: PostgresChannelDeps) {
    this.#deps = deps;
  }

  get others(): readonly OtherServer[] {
    return this.#others;
  }

  async showKey(keyId: string): Promise<void> {
    this.#keyId = keyId;
    const client = this.#client;
    const rename = "SELECT set_config('application_name', $1, false)";
    await client?.query(rename, [this.#name]).catch((error) => this.#lose(client, error));
  }

  publish(topic: string, body: string): void {
    if (this.#outgoing.length >= OUTGOING_MAX) this.#outgoing = [this.#envelope(GAP, '')];
    this.#outgoing.push(this.#envelope(topic, body));
    void this.#publishAll();
  }

  async publishWithin(sql: Sql, topic: string, body: string): Promise<void> {
    await sql.query('SELECT pg_notify($1, $2)', [NAME, this.#envelope(topic, body)]);
  }

  follow(topic: string, follower: Follower): Cancel {
    const followers = this.#followers.get(topic) ?? new Set();
    this.#followers.set(topic, followers.add(follower));
    return () => followers.delete(follower);
  }

  async close(): Promise<void> {
    await this.#publishAll();
    this.#isClosed = true;
    this.#cancel();
    await this.#client?.end();
  }

  /** @throws {RangeError} if the body is too large for NOTIFY */
  #envelope(topic: string, body: string): string {
    if (Buffer.byteLength(body) > BODY_BYTES_MAX) throw new RangeError(`${topic}: event too large`);
    return `${this.id} ${topic} ${body}`;
  }

  /** This server's application name; at most 63 bytes. */
  get #name(): string {
    return `${APPLICATION}${this.id} ${this.#keyId}`;
  }

  async #connect(): Promise<void> {
    const { address, log } = this.#deps;
    const client = new Client({
      ...address.config,
      application_name: this.#name,
      statement_timeout: STATEMENT_LIMIT_MS,
      query_timeout: STATEMENT_LIMIT_MS,
    });
    client.on('error', (error) => this.#lose(client, error));
    client.on('end', () => this.#lose(client, new Error('connection closed')));
    client.on('notification', ({ payload = '' }) => this.#receive(payload));
    try {
      await client.connect();
      await client.query(`LISTEN ${NAME}`);
      this.#others = await this.#look(client);
    } catch (error) {
      await client.end().catch(() => undefined);
      throw error;
    }
    this.#client = client;
    log.debug('listening', { others: this.#others.length });
    this.#armHeartbeat(client);
  }

  #lose(client: Client, error: unknown): void {
    if (this.#isClosed || client !== this.#client) return;
    this.#deps.log.warn('event channel lost, reconnecting', { reason: messageOf(error) });
    this.#client = undefined;
    this.#cancel();
    void client.end().catch(() => undefined);
    this.#reconnect(0);
  }

  #reconnect(delayMs: number): void {
    this.#cancel = this.#deps.clock.after(delayMs, () => void this.#connectAgain(delayMs));
  }

  async #connectAgain(delayMs: number): Promise<void> {
    try {
      await this.#connect();
    } catch {
      if (this.#isClosed) return;
      return this.#reconnect(Math.min(Math.max(delayMs * 2, RETRY_MS_MIN), RETRY_MS_MAX));
    }
    if (this.#isClosed) return void this.#client?.end();
    this.#deps.log.info('event channel restored');
    this.publish(GAP, '');
    this.#missed();
  }

  #armHeartbeat(client: Client): void {
    this.#cancel = this.#deps.clock.after(HEARTBEAT_MS, () => void this.#beat(client));
  }

  async #beat(client: Client): Promise<void> {
    try {
      const others = await this.#look(client);
      const isSomebodyGone = this.#others.some(({ id }) =>
        others.every((other) => other.id !== id),
      );
      this.#others = others;
      if (isSomebodyGone) this.#missed();
    } catch (error) {
      return this.#lose(client, error);
    }
    if (client === this.#client && !this.#isClosed) this.#armHeartbeat(client);
  }

  async #look(client: Client): Promise<readonly OtherServer[]> {
    const { rows } = await client.query<{ name: string; address: string; since: Date }>(
      `SELECT application_name AS name, coalesce(host(client_addr), '') AS address,
         backend_start AS since
       FROM pg_stat_activity
       WHERE datname = current_database() AND starts_with(application_name, $1)
         AND NOT starts_with(application_name, $2)
       ORDER BY backend_start, pid`,
      [APPLICATION, `${APPLICATION}${this.id}`],
    );
    return rows.map(({ name, address, since }) => {
      const [id = '', keyId = ''] = name.slice(APPLICATION.length).split(' ');
      return { id, keyId, address, sinceMs: since.getTime() };
    });
  }

  /** Messages queued during one statement are batched into the next. */
  async #publishAll(): Promise<void> {
    if (this.#isPublishing) return;
    this.#isPublishing = true;
    for (let client = this.#client; client !== undefined; client = this.#client) {
      const batch = this.#outgoing.splice(0, PUBLISH_BATCH_MAX);
      if (batch.length === 0) break;
      const notify = 'SELECT count(pg_notify($1, message)) FROM unnest($2::text[]) AS message';
      await client.query(notify, [NAME, batch]).catch((error) => this.#lose(client, error));
    }
    this.#isPublishing = false;
  }

  #receive(message: string): void {
    const [server = '', topic = ''] = message.split(' ', 2);
    if (server === this.id) return;
    if (topic === GAP) this.#missed();
    const body = message.slice(server.length + topic.length + 2);
    for (const follower of this.#followers.get(topic) ?? []) follower.receive(body);
  }

  #missed(): void {
    for (const followers of this.#followers.values()) {
      for (const follower of followers) follower.missed();
    }
  }
}
