import type { PackDescriptor, ReportedParameter } from '@/common/base/pack-descriptor';

/**
 * Every word must match the pack name or its parameters. Parameters are narrowed to the matches.
 */
export function filterPacks(
  packs: readonly PackDescriptor[],
  filter: string,
): readonly PackDescriptor[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return packs;
  const hasAll = (text: string) => words.every((word) => text.toLowerCase().includes(word));
  return packs.flatMap((pack) => {
    if (hasAll(`${pack.name} ${pack.summary}`)) return [pack];
    const parameters = pack.parameters.filter(({ name, help, value }) =>
      hasAll(`${pack.name} ${name} ${help} ${value}`),
    );
    return parameters.length === 0 ? [] : [{ ...pack, parameters }];
  });
}

/** Whether the pack's default is overridden. */
export function isOverridden({
  level,
  value,
  default: usual,
  isSecret,
}: ReportedParameter): boolean {
  return level !== 'core' && (isSecret || value !== usual);
}
