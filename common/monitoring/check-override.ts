import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { splitTarget } from '@/common/base/target-line';
import { coerceBoolean } from '@/common/base/typed-values';
import { isSameItem } from './item-name';

/**
 * Pack parameters that list overrides, in ascending priority. Older agents accept and ignore an
 * unknown parameter, but would reject a revision with an unknown key in a check.
 */
export const OVERRIDE_PARAMETERS = {
  global: 'check_overrides',
  zone: 'zone_check_overrides',
} as const;

/** One entry, written as `disks group=db mount=/var disk_warning=90`. Empty selectors match all. */
export interface CheckOverride {
  /** The check's name within its pack. */
  readonly check: string;
  readonly group: string;
  readonly node: string;
  /** A mount or any other item of the check, written as `mount=` or `item=`. */
  readonly mount: string;
  /** Null to inherit. */
  readonly enabled: boolean | null;
  readonly values: Readonly<Record<string, number>>;
}

/** @throws {Error} with what was expected */
export function parseOverride(line: string): CheckOverride {
  const [check = '', ...words] = splitTarget(line);
  if (!/^[\w./-]+$/.test(check)) throw new Error('expected the name of a check first');
  const pairs = words.map((word) => {
    const [, key, value] = /^([\w-]+)=(.+)$/s.exec(word) ?? [];
    if (key === undefined || value === undefined)
      throw new Error(`expected name=value, found ${word}`);
    return [key, value] as const;
  });
  const {
    group = '',
    node = '',
    item = '',
    mount = item,
    enabled,
    ...rest
  } = Object.fromEntries(pairs);
  if (enabled !== undefined && typeof coerceBoolean(enabled) !== 'boolean')
    throw new Error('enabled: expected true or false');
  const values = Object.entries(rest).map(([key, text]) => {
    const value = Number(text.replace(/(?<=\d)%$/, ''));
    if (!Number.isFinite(value)) throw new Error(`${key}: expected a number, found ${text}`);
    return [key, value] as const;
  });
  return {
    check,
    group,
    node,
    mount,
    enabled: enabled === undefined ? null : coerceBoolean(enabled) === true,
    values: Object.fromEntries(values),
  };
}

/** An entry can name its check with or without the pack. */
export function isOverrideOf({ check }: CheckOverride, pack: string, name: string): boolean {
  return check === name || check === `${pack}.${name}`;
}

export function overrideLine({
  check,
  group,
  node,
  mount,
  enabled,
  values,
}: CheckOverride): string {
  const words = Object.entries({ group, node, [itemKey(mount)]: mount, enabled, ...values })
    .filter(([, value]) => value !== '' && value !== null)
    .map(([key, value]) =>
      /^[^\s"']+$/.test(String(value)) ? `${key}=${value}` : `${key}='${value}'`,
    );
  return [check, ...words].join(' ');
}

/** Older agents know only `mount`. */
function itemKey(name: string): string {
  return name.startsWith('/') ? 'mount' : 'item';
}

const overrideList = z.union([
  z.array(z.string()),
  z.object({ default: z.array(z.string()) }).transform((list) => list.default),
]);

/** The entries of an override parameter, given as a definition or a plain value. */
export function overrideLines(written: unknown): readonly string[] {
  return overrideList.safeParse(written).data ?? [];
}

/** @throws {AppError} INVALID for a malformed entry in the content of a parameters file */
export function validateOverrides(path: string, parameters: unknown): void {
  for (const name of Object.values(OVERRIDE_PARAMETERS)) {
    const written = Object(parameters)[name] ?? [];
    if (!overrideList.safeParse(written).success) {
      throw new AppError(
        'INVALID',
        `${path}: ${name}: expected a list of entries such as "disks mount=/var disk_warning=90".`,
      );
    }
    for (const [index, line] of overrideLines(written).entries()) {
      try {
        parseOverride(line);
      } catch (error) {
        throw new AppError('INVALID', `${path}: ${name}, entry ${index + 1}: ${messageOf(error)}.`);
      }
    }
  }
}

export interface OverriddenNode {
  readonly id: string;
  readonly name?: string | undefined;
  readonly groups: ReadonlySet<string>;
}

/** The overrides that apply to a node and mount, in ascending priority: group, node, then mount. */
export function matchingOverrides<Override extends CheckOverride>(
  overrides: readonly Override[],
  { id, name = '', groups }: OverriddenNode,
  mount: string,
): Override[] {
  return overrides
    .filter((one) => one.group === '' || groups.has(one.group))
    .filter(
      (one) =>
        (one.node === '' || one.node === id || one.node.toLowerCase() === name.toLowerCase()) &&
        (one.mount === '' || isSameItem(one.mount, mount)),
    )
    .sort(byPriority);
}

export function byPriority(a: CheckOverride, b: CheckOverride): number {
  return priorityOf(a) - priorityOf(b);
}

function priorityOf({ group, node, mount }: CheckOverride): number {
  return Number(group !== '') + 2 * Number(node !== '') + 4 * Number(mount !== '');
}

/** Such as `group db, mount /var`; empty without selectors. */
export function overrideLabel({
  group,
  node,
  mount,
}: Pick<CheckOverride, 'group' | 'node' | 'mount'>): string {
  return Object.entries({ group, node, [itemKey(mount)]: mount })
    .flatMap(([key, value]) => (value === '' ? [] : [`${key} ${value}`]))
    .join(', ');
}
