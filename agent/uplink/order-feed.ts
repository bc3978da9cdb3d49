import { AppError } from '@/common/errors';
import type { OrdersWanted, OrderTopic } from '@/common/protocol/orders';
import type { Connection } from './connection';

type OnOrder = (said: unknown) => void;

/** Follows what a server orders: all topics that are asked for in one turn, by one subscription. */
export class OrderFeed {
  readonly #connection: Connection;
  readonly #followers = new Map<unknown, OnOrder>();
  #wanted: OrdersWanted | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** `onOrder` is given what the server says on the topic, unchecked, until the connection ends. */
  follow<Topic extends OrderTopic>(
    topic: Topic,
    wish: NonNullable<OrdersWanted[Topic]>,
    onOrder: OnOrder,
  ): void {
    this.#followers.set(topic, onOrder);
    if (this.#wanted === undefined) queueMicrotask(() => this.#subscribe());
    this.#wanted = { ...this.#wanted, [topic]: wish };
  }

  #subscribe(): void {
    // tRPC would open the socket again for it, without end.
    if (this.#connection.isEnded) return;
    const following = this.#connection.following((order) => this.#take(order));
    this.#connection.client.orders.subscribe(this.#wanted ?? {}, following);
    this.#wanted = undefined;
  }

  #take(order: unknown): void {
    const [topic, said] = Array.isArray(order) ? order : [];
    const onOrder = this.#followers.get(topic);
    if (onOrder !== undefined) onOrder(said);
    else this.#connection.end(new AppError('UNREACHABLE', 'The server sent what is no order.'));
  }
}
