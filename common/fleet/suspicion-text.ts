import type { SuspicionReport } from './member';

/** A member's name, or a short ID if unknown. */
export type NameOf = (id: string) => string;

type SuspicionSummary = Pick<SuspicionReport, 'accuser' | 'failure' | 'helpers'>;

const NAMES_SHOWN = 4;

/**
 * Describes who failed to reach a member; empty without suspicions.
 * @param namesMax the maximum number of names listed
 */
export function suspicionText(
  suspicions: readonly SuspicionSummary[],
  nameOf: NameOf,
  namesMax = NAMES_SHOWN,
): string {
  const parts = FAILURE_ORDER.flatMap((failure) => {
    const reporters = suspicions.filter((one) => one.failure === failure);
    if (reporters.length === 0) return [];
    const names = reporters.map(({ accuser }) => nameOf(accuser));
    return [`${listed(names, namesMax)} ${FAILURES[failure]}`];
  });
  const reporters = new Set(suspicions.map(({ accuser }) => accuser));
  const helpers = suspicions.flatMap((one) => (one.failure === 'no-answer' ? one.helpers : []));
  const others = [...new Set(helpers)].filter((id) => !reporters.has(id)).map(nameOf);
  const asked =
    others.length === 0 ? '' : `, and indirect probes via ${listed(others, namesMax)} failed`;
  return `${parts.join('; ')}${asked}`;
}

/** `no-answer` is last, so that indirect probers follow the members that requested them. */
const FAILURE_ORDER = ['told', 'judged', 'refused', 'no-answer'] as const;

const FAILURES: Readonly<Record<SuspicionReport['failure'], string>> = {
  'no-answer': 'could not reach it',
  refused: 'found the host up but the agent not running',
  told: 'learned it through gossip',
  judged: 'reported it for its zone',
};

/** `a, b and c`, `a, b, c, d and 3 more`. */
function listed(names: readonly string[], namesMax: number): string {
  const more = names.length - namesMax;
  // Naming one extra member is as short as "1 more".
  const shown = more > 1 ? [...names.slice(0, namesMax), `${more} more`] : names;
  const last = shown.at(-1) ?? '';
  return shown.length < 2 ? last : `${shown.slice(0, -1).join(', ')} and ${last}`;
}
