import type { ChannelTerms } from '../alert-route';
import type { DeliveryTerms } from '../engine/alert-settings';
import { CHANNEL_KIND_NAMES } from './channel-kind';
import { CHANNEL_KINDS } from './channel-kinds';

/**
 * What alerting goes by when it tells a channel.
 * @param kind one that only a later version knows is told as people are
 */
export function deliveryTerms(kind: string, terms: ChannelTerms): DeliveryTerms {
  const name = CHANNEL_KIND_NAMES.find((one) => one === kind);
  const { hearsAll = false, hearsAcks = false } = name === undefined ? {} : CHANNEL_KINDS[name];
  return { ...terms, hearsAll, hearsAcks };
}
