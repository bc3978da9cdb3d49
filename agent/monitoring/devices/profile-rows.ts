import type { Program } from '@/common/expression/program';
import type { Value } from '@/common/expression/values';
import type { CompiledProfile, Lookup } from './compiled-profile';
import type { DeviceObjects } from './device-objects';

type Cell = number | string | (number | string)[];

/** What expressions read as `item`. It omits absent values. */
export type Row = Readonly<Record<string, Cell>> & { readonly index: string };

/** The OID that defines a profile's rows. */
export function firstOid({ columns }: CompiledProfile): string {
  return Object.values(columns)[0] ?? '';
}

export function allOids(profile: CompiledProfile): string[] {
  return [...Object.values(profile.columns), ...lookupOids(profile)];
}

function lookupOids({ lookups }: CompiledProfile): string[] {
  return lookups.flatMap(({ value, where }) => (where ? [value, where.column] : [value]));
}

/** The first column must be loaded. The others are read only if it has rows. */
export async function readRows(
  objects: DeviceObjects,
  profile: CompiledProfile,
  evaluate: (program: Program, row: Row) => Value,
): Promise<Row[]> {
  const { values, single } = objects.at(firstOid(profile));
  const indexes = single === undefined ? [...values.keys()] : ['0'];
  if (indexes.length === 0) return [];
  await objects.load(allOids(profile));
  const own = Object.values(profile.columns);
  await objects.clearErrorsOfAbsent(lookupOids(profile).filter((oid) => !own.includes(oid)));
  return indexes.map((index) => {
    const cells = Object.entries(profile.columns).map(([name, oid]) => {
      const column = objects.at(oid);
      return [name, column.values.get(index) ?? column.single] as const;
    });
    const row = { ...present(cells), index };
    const found = profile.lookups.map(
      (lookup) => [lookup.name, lookUp(objects, lookup, (is) => evaluate(is, row))] as const,
    );
    return { ...present(found), ...row };
  });
}

function present(cells: readonly (readonly [string, Cell | null | undefined])[]) {
  return Object.fromEntries(
    cells.flatMap(([name, cell]) => (cell === null || cell === undefined ? [] : [[name, cell]])),
  );
}

function lookUp(
  objects: DeviceObjects,
  { value, where, labels }: Lookup,
  evaluate: (program: Program) => Value,
): Cell | undefined {
  const { values } = objects.at(value);
  const cellsAt = (index: string) => {
    const cell = values.get(index) ?? null;
    return cell === null ? [] : [labels.get(String(cell)) ?? cell];
  };
  if (where === null) return [...values.keys()].flatMap(cellsAt);
  const wanted = [evaluate(where.is)]
    .flat()
    .filter((key) => typeof key === 'string' || typeof key === 'number')
    .map(String);
  const keys = [...objects.at(where.column).values];
  const [index] = keys.find(([, key]) => wanted.includes(String(key))) ?? [];
  return index === undefined ? undefined : cellsAt(index)[0];
}
