import { limitText } from '@/common/alerting/engine/hourly-limit';
import { formatExact, formatPlural } from '@/common/base/format';
import type { Sql } from '@/server/db/database';
import { channelSubject, failureText } from './channel-problems';
import { listChannels } from './channel-store';
import { countWithheld } from './withheld-queries';

/**
 * One sentence for each enabled channel that is failing or withholds a problem.
 * @param alerted the keys of problems to omit
 */
export async function findDeliveryProblems(
  sql: Sql,
  alerted: readonly string[] = [],
): Promise<readonly string[]> {
  const [channels, withheld] = await Promise.all([listChannels(sql), countWithheld(sql)]);
  return channels.flatMap((channel) => {
    const { id, name, isOn, trouble, terms } = channel;
    if (!isOn || alerted.includes(channelSubject(channel).key)) return [];
    if (trouble !== null) return failureText(name, trouble.reason);
    const own = withheld.get(id);
    if (own === undefined) return [];
    const what = `${formatPlural(own.alerts, 'alert')} until ${formatExact(own.untilMs, 'UTC')}`;
    return `Channel “${name}” withholds ${what}, because of its ${limitText(terms.hourlyMax)}.`;
  });
}
