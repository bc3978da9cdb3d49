import { impactKind, NO_IMPACT, type PackImpact } from './pack-impact';
import { type Candidate, readWave, waveSize } from './wave';

export interface WaveNode extends Candidate {
  readonly impact?: PackImpact;
  /** Its roles, and whether each is passing. */
  readonly roles?: Readonly<Record<string, boolean>>;
}

export interface WaveFleet {
  /** The nodes that were sent the revision. */
  readonly canaries: readonly WaveNode[];
  /** The nodes outside all started waves. */
  readonly rest: readonly WaveNode[];
  readonly size: number;
}

export interface Selection {
  /** 1 for the first. The current number adds canaries to the current wave. */
  readonly wave: number;
  readonly nodes: readonly WaveNode[];
}

/** The canaries needed if it stays unknown whether the change affects them. */
const UNKNOWN_CANARIES = 2;

const kindOf = ({ impact = NO_IMPACT }: WaveNode) => impactKind(impact);
const canValidate = (node: WaveNode): boolean => node.isHere && kindOf(node) !== 'none';
const rolesOf = ({ roles = {} }: WaveNode): string[] => Object.keys(roles);

/**
 * Selects the nodes that receive a revision next; undefined if none is left.
 * @param started the number of started waves
 */
export function selectWave(
  waves: readonly string[],
  started: number,
  fleet: WaveFleet,
): Selection | undefined {
  // Nodes outside all waves come last.
  for (let wave = started + 1; wave <= waves.length + 1; wave++) {
    const nodes = membersOf(waves[wave - 1] ?? 'all', fleet);
    if (started > 0) nodes.unshift(...deferredBy(waves[started - 1] ?? 'all', nodes, fleet));
    if (nodes.length === 0) continue;
    if (started === 0) return { wave, nodes: sparingRoles(nodes, fleet) };
    const canaries = missingCanaries(nodes, fleet);
    return canaries.length > 0 ? { wave: started, nodes: canaries } : { wave, nodes };
  }
  return fleet.rest.length > 0 ? { wave: started + 1, nodes: fleet.rest } : undefined;
}

/** Counts and shares refer to the nodes that the change can affect, if there are any. */
function membersOf(wave: string, fleet: WaveFleet): WaveNode[] {
  const { canaries, rest, size } = fleet;
  const concerned = [...canaries, ...rest].filter(canValidate).length;
  const count = waveSize(wave, concerned || size);
  if (count === undefined) return [...readWave(wave)(rest, size)];
  const pool = rest.filter((node) => (concerned > 0 ? canValidate(node) : node.isHere));
  return sparingRoles(byCoverage(pool, fleet), fleet).slice(0, count);
}

/** The nodes that a group's wave left out to spare a role join the next one. */
function deferredBy(
  wave: string,
  next: readonly WaveNode[],
  { rest, size }: WaveFleet,
): WaveNode[] {
  if (waveSize(wave, size) !== undefined) return [];
  return readWave(wave)(rest, size).filter((node) => !next.includes(node));
}

/** The online nodes whose changed files all apply to another one too, unlike a single load balancer. */
function redundantNodes({ canaries, rest }: WaveFleet): ReadonlySet<WaveNode> {
  const online = [...canaries, ...rest].filter(({ isHere }) => isHere);
  const counts = new Map<string, number>();
  for (const file of online.flatMap(({ impact = NO_IMPACT }) => impact.files))
    counts.set(file, (counts.get(file) ?? 0) + 1);
  return new Set(
    online.filter(({ impact = NO_IMPACT }) => impact.files.every((file) => counts.get(file) !== 1)),
  );
}

/** First the nodes that exercise the most untested files, preferring redundant ones, then other affected nodes. */
function byCoverage(nodes: readonly WaveNode[], fleet: WaveFleet): WaveNode[] {
  const tested = new Set(fleet.canaries.flatMap(({ impact }) => impact?.files ?? []));
  const untested = ({ impact = NO_IMPACT }: WaveNode) =>
    impact.files.filter((file) => !tested.has(file));
  const affected = nodes.filter((node) => kindOf(node) === 'affected');
  const first: WaveNode[] = [];
  const redundant = redundantNodes(fleet);
  const bestOf = (pool: readonly WaveNode[]): WaveNode | undefined => {
    const gains = pool.map((node) => untested(node).length);
    return pool[gains.indexOf(Math.max(1, ...gains))];
  };
  for (;;) {
    const best = bestOf(affected.filter((node) => redundant.has(node))) ?? bestOf(affected);
    if (best === undefined) return [...new Set([...first, ...affected, ...nodes])];
    first.push(best);
    for (const file of untested(best)) tested.add(file);
  }
}

/**
 * For each role with several members and no canary, the members that provide its service. A canary
 * on which the role fails cannot show that the change breaks it.
 */
function untestedRoles({ canaries, rest }: WaveFleet): WaveNode[][] {
  const validating = canaries.filter(canValidate);
  return [...new Set(rest.filter(canValidate).flatMap(rolesOf))].flatMap((role) => {
    const members = rest.filter(({ roles }) => roles?.[role] !== undefined);
    const online = members.filter(({ isHere }) => isHere);
    const passing = online.filter(({ roles }) => roles?.[role]);
    const isTested = validating.some(({ roles }) =>
      passing.length > 0 ? roles?.[role] : roles?.[role] !== undefined,
    );
    if (isTested || members.length < 2) return [];
    return [passing.length > 0 ? passing : online];
  });
}

/** Leaves out one serving member of each untested role, unless no canary would remain. */
function sparingRoles(nodes: readonly WaveNode[], fleet: WaveFleet): WaveNode[] {
  const kept = new Set(nodes);
  for (const members of untestedRoles(fleet)) {
    const last = nodes.findLast((node) => members.includes(node));
    if (last !== undefined && members.every((node) => kept.has(node))) kept.delete(last);
  }
  const isUseless = nodes.some(canValidate) && ![...kept].some(canValidate);
  return isUseless || kept.size === 0
    ? [...nodes.filter(canValidate), ...nodes].slice(0, 1)
    : [...kept];
}

/** The nodes of a wave that must go ahead of it, because the canaries so far say nothing about it. */
function missingCanaries(wave: readonly WaveNode[], fleet: WaveFleet): WaveNode[] {
  if (fleet.rest.filter(canValidate).length < 2) return [];
  const pool = sparingRoles(byCoverage(wave.filter(canValidate), fleet), fleet);
  const kinds = fleet.canaries.map(kindOf);
  const isValidated =
    kinds.includes('affected') ||
    (kinds.filter((kind) => kind === 'unknown').length >= UNKNOWN_CANARIES &&
      !pool.map(kindOf).includes('affected'));
  if (!isValidated) return pool.slice(0, 1);
  const exposed = untestedRoles(fleet).filter((members) =>
    members.every((node) => wave.includes(node)),
  );
  return [
    ...new Set(exposed.flatMap((members) => pool.find((node) => members.includes(node)) ?? [])),
  ];
}
