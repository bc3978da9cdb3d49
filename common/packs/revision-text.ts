import { GLOBAL_SCOPE } from './pack-revision';
import { scopeLabel } from './parameters/parameter-scope';

/** `revision 4`, or `revision 4 of zone lyon`. */
export function revisionName(scope: string, number: number): string {
  return `revision ${number}${scope === GLOBAL_SCOPE ? '' : ` of ${scopeLabel(scope)}`}`;
}

/** The name at the start of a sentence. */
export function revisionTitle(scope: string, number: number): string {
  return `R${revisionName(scope, number).slice(1)}`;
}
