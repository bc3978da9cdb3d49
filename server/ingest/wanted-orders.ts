import type { Order, OrdersWanted, OrderTopic } from '@/common/protocol/orders';
import { interleave, type Source } from '../live/interleave';
import type { AgentConnection } from './agent-connection';

/** What an agent is told on the topics that it follows, now and whenever it changes, until `signal` ends it. */
export function wantedOrders(
  connection: AgentConnection,
  { enforcement, desired, questions, zones, alerts, packs }: OrdersWanted,
  signal: AbortSignal,
): AsyncIterable<Order> {
  const sources: [OrderTopic, Source<unknown>][] = [];
  if (enforcement) sources.push(['enforcement', (until) => connection.enforcement(until)]);
  if (desired) sources.push(['desired', (until) => connection.desired(until)]);
  if (questions) sources.push(['questions', (until) => connection.questions(until)]);
  if (zones) sources.push(['zones', (until) => connection.zones(zones, until)]);
  if (alerts) sources.push(['alerts', (until) => connection.alerts(until)]);
  if (packs) sources.push(['packs', (until) => connection.packs(packs, until)]);
  return interleave(sources, signal);
}
