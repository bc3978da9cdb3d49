import { z } from 'zod';

/** A port or a program of a service, or a user's service. */
const part = z.object({
  /** The item's name. */
  name: z.string(),
  unit: z.string(),
  /** Such as `port 8080` or `mailer`. */
  title: z.string(),
  firstSeenMs: z.number(),
  isLearned: z.boolean(),
  /** Since when it has been both expected and absent. */
  missingSinceMs: z.number().optional(),
  isReported: z.boolean().optional(),
  /** A supervisor runs this program, or the program of this port. */
  supervision: z.enum(['named', 'unnamed']).optional(),
  /** For a port: the name of its process, that process's other ports, and its program's item. */
  process: z.string().optional(),
  siblings: z.array(z.string()).optional(),
  program: z.string().optional(),
});

export const partList = z.array(part);
export type Part = Readonly<z.output<typeof part>>;

/** A part that exists now. */
export interface Sighting
  extends Omit<Part, 'firstSeenMs' | 'isLearned' | 'missingSinceMs' | 'isReported'> {
  /** How long it has existed at least. */
  readonly ageMs: number;
  /** Absent if it may end by itself. It can still replace another part. */
  readonly learnMs: number | undefined;
}

/**
 * What the absence of a learned part means. `paused`: it is not expected now. `waiting`: it is
 * expected, but may still return.
 */
export type Absence = 'removed' | 'paused' | 'waiting' | { readonly problem: string };

export type MissingPart = Part & { readonly missingSinceMs: number };

/** One kind of part. */
export interface Survey {
  readonly sightings: readonly Sighting[];
  /** @param present the parts of this kind that exist */
  absenceOf(part: MissingPart, present: readonly Part[]): Absence;
  /** The output for a part that exists. */
  describe(part: Part): string;
}

/** An entry for `for_each`. */
export type PartItem = {
  readonly name: string;
  readonly item_title?: string;
  readonly item_unit?: string;
  readonly text?: string;
  readonly learned?: boolean;
  readonly paused?: true;
};

export interface Assessment {
  /** To be stored for the next run. */
  readonly parts: readonly Part[];
  readonly present: readonly Part[];
  readonly items: readonly PartItem[];
  /** The output for each missing part, by name. */
  readonly missing: readonly (readonly [string, string])[];
}

const PARTS_MAX = 300;
/** A program in a crash loop has not returned. */
const RETURN_MS = 10_000;
/** A replacement appears this long before or after the old part disappears. */
const OVERLAP_MS = 10 * 60_000;
/** Parts that appear within this time started together. */
export const TOGETHER_MS = 30_000;

export function assess(
  before: readonly Part[],
  { sightings, absenceOf, describe }: Survey,
  wallMs: number,
): Assessment {
  const known = new Map(before.map((one) => [one.name, one]));
  const seen = admitted(sightings, known).map((sighting) => ({
    sighting,
    part: afterSighting(known.get(sighting.name), sighting, wallMs),
  }));
  const present = seen.map(({ part }) => part);
  for (const { name } of present) known.delete(name);
  const absent = [...known.values()].flatMap((old) => {
    const part = { ...old, missingSinceMs: old.missingSinceMs ?? wallMs };
    const absence = old.isLearned ? absenceOf(part, present) : 'removed';
    if (absence === 'removed') return [];
    if (typeof absence === 'object') return { part: { ...part, isReported: true }, ...absence };
    const missingSinceMs = absence === 'waiting' ? part.missingSinceMs : undefined;
    return { part: { ...old, missingSinceMs }, problem: undefined };
  });
  const items = seen.flatMap(({ part, sighting: { learnMs } }) => {
    if (learnMs === undefined && !part.isLearned) return [];
    const learned = part.isLearned && learnMs !== undefined;
    const { name, title, unit } = part;
    const text = `${describe(part)}${part.isLearned ? '' : ' (still learning)'}`;
    return { name, item_title: title, item_unit: unit, text, learned };
  });
  return {
    parts: [...present, ...absent.map(({ part }) => part)],
    present,
    items: [...items, ...absent.flatMap(({ part, problem }) => (problem ? [] : paused(part)))],
    missing: absent.flatMap(({ part, problem }) =>
      problem ? [[part.name, problem] as const] : [],
    ),
  };
}

export function paused({ name }: Part): PartItem {
  return { name, paused: true };
}

/** Whether its service gained another part at about the time that this one disappeared. */
export function isReplaced(
  { unit, firstSeenMs, missingSinceMs }: MissingPart,
  present: readonly Part[],
): boolean {
  return present.some(
    (other) =>
      other.unit === unit &&
      other.firstSeenMs > firstSeenMs + TOGETHER_MS &&
      Math.abs(other.firstSeenMs - missingSinceMs) <= OVERLAP_MS,
  );
}

/** Of several sightings with one name, the first counts. Known parts keep their places. */
function admitted(sightings: readonly Sighting[], known: ReadonlyMap<string, Part>): Sighting[] {
  const found = new Map<string, Sighting>();
  let room = PARTS_MAX - known.size;
  for (const sighting of sightings) {
    const old = known.get(sighting.name);
    const isRefused = old ? old.isReported && sighting.ageMs < RETURN_MS : room <= 0;
    if (isRefused || found.has(sighting.name)) continue;
    found.set(sighting.name, sighting);
    room -= old ? 0 : 1;
  }
  return [...found.values()];
}

function afterSighting(old: Part | undefined, sighting: Sighting, wallMs: number): Part {
  const { ageMs, learnMs, ...details } = sighting;
  const firstSeenMs = old?.firstSeenMs ?? Math.round(wallMs - ageMs);
  const isLearned = old?.isLearned || (learnMs !== undefined && wallMs - firstSeenMs >= learnMs);
  return { ...details, firstSeenMs, isLearned };
}
