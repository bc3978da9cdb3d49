import type { CollectContext } from '../define-collector';
import { counter, each, fact, gauge, optional, type ValuesOf } from '../shape';
import type { Intake } from './intake';
import { type ListenAddress, listenText } from './listen-address';
import { lostPackets } from './lost-packets';

/** The metrics that every listener reports about itself. */
export const LISTENER_SHAPE = {
  listens_on: fact('Listen address.'),
  senders: gauge('count', 'Addresses that sent data since the last run.'),
  taken: counter('count', 'Lines accepted.'),
  'taken/s': optional(gauge('per-second', 'Lines accepted per second.')),
  refused: each('reason', counter('count', 'Lines rejected for this reason.')),
  'refused/s': optional(gauge('per-second', 'Lines rejected per second.')),
  last_refused: optional(fact('Last rejected line, with reason and sender.')),
  lost: optional(
    counter('count', 'Packets dropped by the kernel because the receive buffer was full.'),
  ),
} as const;

/** @param at the UDP address; a TCP port at the same address is implied */
export function listenerData(
  intake: Intake,
  at: ListenAddress,
  { host, rate }: Pick<CollectContext, 'host' | 'rate'>,
): ValuesOf<typeof LISTENER_SHAPE> {
  const { taken, refused, senders, lastRefused } = intake.report();
  const refusals = Object.values(refused).reduce((sum, count) => sum + count, 0);
  return {
    listens_on: listenText(at),
    senders,
    taken,
    'taken/s': rate('taken', taken),
    refused,
    'refused/s': rate('refused', refusals),
    last_refused: lastRefused,
    lost: lostPackets(host, at.port),
  };
}
