import { formatPlural } from '@/common/base/format';
import { namesText } from '@/common/patching/patch-gaps';

/**
 * Continues the name of a revision.
 * @param names of the nodes that the wave was sent to
 */
export function wavePredicate(wave: number, waves: number, names: readonly string[]): string {
  const [only] = names;
  if (only === undefined) return `started wave ${wave} of ${waves}, whose nodes are offline`;
  if (wave === 1 && names.length === 1) return `was sent to its first node, ${only}`;
  const nodes = formatPlural(names.length, wave === 1 ? 'node' : 'more node');
  return `was sent to ${nodes} in wave ${wave} of ${waves}: ${namesText(names)}`;
}
