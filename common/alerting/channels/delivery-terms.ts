import type { ChannelTerms } from '../alert-route';
import type { DeliveryTerms } from '../engine/alert-settings';
import { CHANNEL_KIND_NAMES } from './channel-kind';
import { CHANNEL_KINDS } from './channel-kinds';

/**
 * A channel's delivery rules.
 * @param kind unknown kinds are treated as read by people
 */
export function deliveryTerms(kind: string, terms: ChannelTerms): DeliveryTerms {
  const name = CHANNEL_KIND_NAMES.find((one) => one === kind);
  const {
    receivesAllIncidents = false,
    receivesAcknowledgements = false,
    rings = false,
  } = name === undefined ? {} : CHANNEL_KINDS[name];
  const muted = rings && !terms.tellsRecovery && { tellsRecovery: true, mutesRecovery: true };
  return {
    ...terms,
    receivesAllIncidents,
    receivesAcknowledgements,
    ...(rings && { rings }),
    ...muted,
  };
}
