import { messageOf } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import { splitTarget } from '@/common/base/target-line';
import {
  type CheckOverride,
  isOverrideOf,
  OVERRIDE_PARAMETERS,
  overrideLines,
  parseOverride,
} from './check-override';
import { PORTS_CHECK } from './devices/port-format';
import { isSameItem } from './item-name';

export interface OverriddenPack {
  readonly name: string;
  readonly parameters: readonly { name: string; place: string; value: unknown }[];
  readonly files: {
    readonly checks: readonly Definition[];
    readonly devices?: readonly Definition[];
  };
}

interface Definition {
  readonly name: string;
  readonly document: unknown;
}

/** The server evaluates the ports of devices, so they have no file. */
const PORTS = { name: PORTS_CHECK.name, document: ['port_errors_warning', 'port_usage_warning'] };

const LISTS: readonly string[] = Object.values(OVERRIDE_PARAMETERS);

/** Errors for override entries that are malformed or name an unknown check or parameter. */
export function overrideErrors(pack: OverriddenPack): string[] {
  return ofEntries(pack, (line) => entryErrors(line, pack));
}

/**
 * Warnings for valid entries that cannot have their intended effect.
 * @param mounts this host's mount points; omitted if the packs are not this host's
 */
export function overrideWarnings(pack: OverriddenPack, mounts?: readonly string[]): string[] {
  return ofEntries(pack, (line) => {
    if (entryErrors(line, pack).length > 0) return [];
    const override = parseOverride(line);
    const file = checksOf(pack).find(({ name }) => isOverrideOf(override, pack.name, name));
    const definition = JSON.stringify(file?.document) ?? '';
    const { check, group, node, mount, enabled, values } = override;
    const keys = splitTarget(line)
      .slice(1)
      .map((word) => word.split('=', 1)[0]);
    const names = Object.keys(values);
    return [
      ...keys
        .filter((key, at) => keys.indexOf(key) < at)
        .map((key) => `${key} is given twice, and only the last counts; write two entries`),
      ...[group, node, mount]
        .filter((name) => /[*,]/.test(name))
        .map((name) => `${name} is read as one exact name; write an entry for each`),
      ...(enabled === null && names.length === 0
        ? ['it sets nothing; add a threshold or enabled=false']
        : []),
      ...names
        .filter((name) => !definition.includes(name))
        .map((name) => `${check} does not read ${name}; set it for the whole pack`),
      ...itemWarnings(override, definition, mounts),
    ];
  });
}

function itemWarnings(
  { check, group, node, mount }: CheckOverride,
  definition: string,
  mounts?: readonly string[],
): string[] {
  if (mount === '') return [];
  if (!/collector\.disk(?:usage|_health)/.test(definition))
    return definition.includes('"for_each"')
      ? []
      : [`${check} has no items, so ${mount} matches nothing`];
  if (!/^(?:\/|[a-z]:)/i.test(mount))
    return [`expected a mount point such as /var, found ${mount}`];
  const isAbsent = group + node === '' && mounts?.some((one) => isSameItem(mount, one)) === false;
  return isAbsent ? [`${mount} is not a mount point on this host`] : [];
}

function ofEntries(pack: OverriddenPack, problemsOf: (line: string) => string[]): string[] {
  return pack.parameters
    .filter(({ name }) => LISTS.includes(name))
    .flatMap(({ name, place, value }) =>
      overrideLines(value).flatMap((line, index) =>
        problemsOf(line).map((error) => `${place}: ${name}, entry ${index + 1}: ${error}.`),
      ),
    );
}

/** Device profiles are checks with one item per row. */
function checksOf({ name, files }: OverriddenPack): Definition[] {
  const profiles = [...(files.devices ?? []), ...(name === PORTS_CHECK.pack ? [PORTS] : [])];
  return [
    ...files.checks,
    ...profiles.map((one) => ({ name: one.name, document: { for_each: one.document } })),
  ];
}

function entryErrors(line: string, pack: OverriddenPack): string[] {
  const checks = checksOf(pack);
  try {
    const override = parseOverride(line);
    const { check, values } = override;
    const exists = checks.some(({ name }) => isOverrideOf(override, pack.name, name));
    return [
      ...(exists ? [] : notFound('check', check, checks)),
      ...Object.keys(values).flatMap((name) => notFound('parameter', name, pack.parameters)),
    ];
  } catch (error) {
    return [messageOf(error)];
  }
}

function notFound(kind: string, name: string, known: readonly { name: string }[]): string[] {
  const names = known.map((item) => item.name);
  if (names.includes(name)) return [];
  const hint = names.length === 0 ? 'remove the entry' : didYouMean(name, names);
  return [`${kind} ${name.slice(0, 64)} not found; ${hint}`];
}
