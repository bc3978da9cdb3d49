import type { InventoryKind } from './inventory';

type Operator = '<' | '<=' | '=' | '!=' | '>=' | '>';

/** `openssl < 3.0.15` */
export interface VersionSearch {
  /** Lower case. */
  readonly name: string;
  readonly operator: Operator;
  readonly version: string;
}

/** Includes dpkg's spellings. */
const SPELLINGS: ReadonlyMap<string, Operator> = new Map([
  ...(['<', '<=', '=', '!=', '>=', '>'] as const).map((one) => [one, one] as const),
  ['<<', '<'],
  ['>>', '>'],
  ['==', '='],
  ['≤', '<='],
  ['≥', '>='],
  ['≠', '!='],
]);
const SIGNS: Readonly<Record<Operator, readonly number[]>> = {
  '<': [-1],
  '<=': [-1, 0],
  '=': [0],
  '!=': [-1, 1],
  '>=': [0, 1],
  '>': [1],
};
const COMPARISON = /^([\w][\w.+:@-]*)\s*([<>=!≤≥≠]+)\s*((?:\d+:)?\d(?:[\w.+~^-]*[A-Za-z\d+~^])?)$/;
const OPERATOR = /[<>=≤≥≠]/;
/** Part of a name or version, or a name and the start of a version. */
const PLAIN = /^[\w.+:@~^-]*(?: \d[\w.+:~^-]*)?$/;
const EXAMPLE = 'openssl < 3.0.15';

/** @returns undefined if the text is not one complete comparison */
export function readVersionSearch(text: string): VersionSearch | undefined {
  const [, name = '', spelling = '', version = ''] = COMPARISON.exec(text.trim()) ?? [];
  const operator = SPELLINGS.get(spelling);
  return operator && { name: name.toLowerCase(), operator, version };
}

/** @param order of the installed version against the searched one, as from a sort comparator */
export function satisfies({ operator }: VersionSearch, order: number): boolean {
  return SIGNS[operator].includes(Math.sign(order));
}

/** For a text search that found nothing: why it could not have, if it looks like another syntax. */
export function searchProblem(kind: InventoryKind, text: string): string | undefined {
  if (kind === 'packages' && !PLAIN.test(text.trim()))
    return `This search was not understood. Enter part of a name or version, or one comparison such as ${EXAMPLE}, with <, <=, =, !=, >= or >.`;
  if (OPERATOR.test(text) || text.includes('*'))
    return `This search was not understood. Enter plain text. A comparison such as ${EXAMPLE} works only for installed packages.`;
  return undefined;
}
