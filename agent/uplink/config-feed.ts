import { AppError } from '@/common/base/errors';
import type { ConfigTopic, ConfigTopics } from '@/common/protocol/pushed-config';
import type { Connection } from './connection';

type OnOrder = (payload: unknown) => void;

/** Follows pushed configuration. Topics requested in one tick share a subscription. */
export class ConfigFeed {
  readonly #connection: Connection;
  readonly #followers = new Map<unknown, OnOrder>();
  #wanted: ConfigTopics | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** `onOrder` receives the topic's unvalidated configuration until the connection ends. */
  follow<Topic extends ConfigTopic>(
    topic: Topic,
    request: NonNullable<ConfigTopics[Topic]>,
    onOrder: OnOrder,
  ): void {
    this.#followers.set(topic, onOrder);
    if (this.#wanted === undefined) queueMicrotask(() => this.#subscribe());
    this.#wanted = { ...this.#wanted, [topic]: request };
  }

  #subscribe(): void {
    // tRPC would keep reopening the socket for the subscription.
    if (this.#connection.isEnded) return;
    const following = this.#connection.following((order) => this.#take(order));
    this.#connection.client.orders.subscribe(this.#wanted ?? {}, following);
    this.#wanted = undefined;
  }

  #take(order: unknown): void {
    const [topic, payload] = Array.isArray(order) ? order : [];
    const onOrder = this.#followers.get(topic);
    if (onOrder !== undefined) onOrder(payload);
    else
      this.#connection.end(new AppError('UNREACHABLE', 'Invalid configuration from the server.'));
  }
}
