import type { CollectorParameters } from '@/agent/collectors/define-collector';
import { collectorParameters } from '@/agent/packs/collector-parameters';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import type { Pack } from '@/agent/packs/pack-tree';
import type { ParameterValue } from '@/common/base/parameter';

let shipped: readonly Pack[] | undefined;

/** The built-in packs, as the agent loads them. Loaded once per worker, so do not modify them. */
export function shippedPacks(): readonly Pack[] {
  const places = [{ level: 'core' as const, path: 'packs' }];
  shipped ??= loadPackTree({ places, memory: new LastGoodCache(), validators: {} }).packs;
  return shipped;
}

export function shippedPack(name: string): Pack {
  const pack = shippedPacks().find((each) => each.name === name);
  if (pack === undefined) throw new Error(`there is no pack ${name}`);
  return pack;
}

/** The default parameters of a built-in pack, with these overrides. */
export function packParameters(
  name: string,
  values: Readonly<Record<string, ParameterValue>> = {},
): CollectorParameters {
  const { parameters, manifest } = shippedPack(name);
  const unknown = Object.keys(values).find((key) => parameters.every((each) => each.name !== key));
  if (unknown !== undefined) throw new Error(`the pack ${name} has no parameter ${unknown}`);
  return collectorParameters({
    name,
    manifest,
    parameters: parameters.map((each) => ({ ...each, value: values[each.name] ?? each.value })),
  });
}
