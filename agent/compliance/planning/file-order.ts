import type { Pack } from '@/agent/packs/pack-tree';
import { didYouMean } from '@/common/base/nearest';
import { parseGeneratorId, reportedGeneratorId } from '@/common/compliance/generator-id';
import { afterNames } from '@/common/compliance/read-compliance';

export const RULE_KINDS = ['compliance', 'generators'] as const;
export type RuleKind = (typeof RULE_KINDS)[number];

export type OrderedPack = Pick<Pack, 'name'> & { readonly files: Pick<Pack['files'], RuleKind> };

/** A rule file's or generator's place in the pass. */
export interface FilePlace {
  readonly key: string;
  readonly pack: string;
  readonly kind: RuleKind;
  /** The keys of the enabled files that it depends on. */
  readonly after: string[];
  /** Why it cannot be ordered, with its location. */
  error?: string;
  readonly location: () => string;
}

export function reportedId(kind: RuleKind, id: string): string {
  return kind === 'generators' ? reportedGeneratorId(id) : id;
}

/** @param key of a file or a step */
export function kindOf(key: string): RuleKind {
  return parseGeneratorId(key.split(': ', 1).join()) ? 'generators' : 'compliance';
}

/** The enabled files by key, in execution order: rules before generators, unless `after` differs. */
export function fileOrder(packs: readonly OrderedPack[]): ReadonlyMap<string, FilePlace> {
  const places = placesOf(packs);
  const sorted = sort([...places.values()], places);
  const late = new Set<string>();
  for (const { key, kind, after } of sorted)
    if (kind === 'generators' || after.some((other) => late.has(other))) late.add(key);
  const ordered = sorted.toSorted((a, b) => Number(late.has(a.key)) - Number(late.has(b.key)));
  return new Map(ordered.map((place) => [place.key, place]));
}

/** Unknown names and cycles in `after`, of one pack or of all. */
export function orderErrors(packs: readonly OrderedPack[], only?: string): string[] {
  return [...fileOrder(packs).values()].flatMap(({ pack, error }) =>
    error !== undefined && pack === (only ?? pack) ? [error] : [],
  );
}

function placesOf(packs: readonly OrderedPack[]): Map<string, FilePlace> {
  const files = new Map(
    RULE_KINDS.flatMap((kind) =>
      packs
        .flatMap((pack) => pack.files[kind])
        .map((file) => [reportedId(kind, `${file.pack}.${file.name}`), { kind, file }] as const),
    ),
  );
  const enabled = [...files].filter(([, { file }]) => file.enabled);
  return new Map(
    enabled.map(([key, { kind, file }]) => {
      const { pack, root, document } = file;
      const place: FilePlace = { key, pack, kind, after: [], location: () => file.at(['after']) };
      const others = (): string[] => [...files.keys()].filter((other) => other !== key);
      const written: unknown = root === undefined ? Object(document).after : [];
      for (const name of afterNames.safeParse(written ?? []).data ?? []) {
        const meanings = [`${pack}.${name}`, `${pack}.generators.${name}`, name];
        const found = meanings.find((other) => other !== key && files.has(other));
        if (found === undefined) place.error = notFound(place, name, others());
        else if (files.get(found)?.file.enabled) place.after.push(found);
      }
      return [key, place];
    }),
  );
}

function notFound({ pack, location }: FilePlace, name: string, keys: readonly string[]): string {
  const own = keys
    .filter((key) => key.startsWith(`${pack}.`))
    .map((key) => key.slice(pack.length + 1));
  const hint = own.length === 0 ? '' : `; ${didYouMean(name, own)}`;
  return `${location()}: after: no other rule file or generator is named ${name}${hint}.`;
}

/** Sorts topologically, and marks the file that closes a cycle. */
function sort(roots: readonly FilePlace[], places: ReadonlyMap<string, FilePlace>): FilePlace[] {
  const sorted = new Set<FilePlace>();
  const visit = (place: FilePlace, path: readonly string[]): void => {
    if (sorted.has(place)) return;
    for (const other of place.after.flatMap((key) => places.get(key) ?? [])) {
      if (!path.includes(other.key)) visit(other, [...path, other.key]);
      else {
        const cycle = [place.key, ...path.slice(path.indexOf(other.key))].join(' after ');
        place.error = `${place.location()}: after forms a cycle: ${cycle}. Remove one of these.`;
      }
    }
    sorted.add(place);
  };
  for (const place of roots) visit(place, [place.key]);
  return [...sorted];
}
