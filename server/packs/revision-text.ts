import { formatPlural } from '@/common/base/format';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { namesText } from '@/common/patching/patch-gaps';

/** `revision 4`, or `revision 4 of zone lyon`. */
export function revisionName(scope: string, number: number): string {
  return `revision ${number}${scope === GLOBAL_SCOPE ? '' : ` of ${scope.replace(':', ' ')}`}`;
}

/** A sentence about a revision: `Revision 4 was paused`. */
export function revisionSummary(scope: string, number: number, predicate: string): string {
  return `R${revisionName(scope, number).slice(1)} ${predicate}`;
}

/** @param names of the nodes that a wave was sent to */
export function wavePredicate(wave: number, waves: number, names: readonly string[]): string {
  const [only] = names;
  if (only === undefined) return `started wave ${wave} of ${waves}, whose nodes are offline`;
  if (wave === 1 && names.length === 1) return `was sent to its first node, ${only}`;
  const nodes = formatPlural(names.length, wave === 1 ? 'node' : 'more node');
  return `was sent to ${nodes} in wave ${wave} of ${waves}: ${namesText(names)}`;
}
