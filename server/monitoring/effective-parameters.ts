import type { PackDescriptor, ReportedParameter } from '@/common/base/pack-descriptor';
import type { ParameterView } from '@/common/monitoring/check-view';
import { parameterSource } from '@/common/packs/parameters/parameter-source';
import type { Counted } from './document-count-queries';

/** Each distinct value, level and location of a parameter, with its node count. */
export function effectiveParameters(
  packs: readonly Counted<PackDescriptor>[],
  isSelected: (name: string) => boolean = () => true,
): ParameterView[] {
  const found = new Map<string, { parameter: ReportedParameter; nodes: number }>();
  for (const { document, nodes } of packs) {
    for (const parameter of document.parameters) {
      if (!isSelected(parameter.name)) continue;
      const variant = JSON.stringify([
        parameter.name,
        parameter.value,
        parameterSource(parameter),
        parameter.hides.map((hidden) => [hidden.value, parameterSource(hidden)]),
      ]);
      const known = found.get(variant);
      found.set(variant, { parameter, nodes: nodes + (known?.nodes ?? 0) });
    }
  }
  return [...found.values()].sort(
    (a, b) => a.parameter.name.localeCompare(b.parameter.name) || b.nodes - a.nodes,
  );
}
