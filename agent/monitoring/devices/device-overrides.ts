import type { Pack } from '@/agent/packs/pack-tree';
import {
  type CheckOverride,
  isOverrideOf,
  matchingOverrides,
} from '@/common/monitoring/check-override';
import type { PolledDevice, PortThresholds } from '@/common/monitoring/devices/device-reading';
import { PORTS_CHECK } from '@/common/monitoring/devices/port-format';
import { type CheckVariant, isEnabled, readOverrides } from '../checks/check-variants';

/** The overrides of one check that apply to a device, by item. */
export function deviceVariants(
  pack: Pack,
  check: string,
  { groups, ...device }: PolledDevice,
): (item: string) => CheckVariant {
  const overrides = overridesOf(pack, check);
  const node = { ...device, groups: new Set(groups) };
  return (mount) => ({ mount, mounts: null, overrides: matchingOverrides(overrides, node, mount) });
}

/** The server evaluates ports, with the thresholds of the polling node's pack. */
export function portThresholds(packs: readonly Pack[], device: PolledDevice): PortThresholds[] {
  const pack = packs.find(({ name }) => name === PORTS_CHECK.pack);
  if (pack === undefined) return [];
  const variantOf = deviceVariants(pack, PORTS_CHECK.name, device);
  const ports = overridesOf(pack, PORTS_CHECK.name)
    .map(({ mount }) => mount)
    .filter((port) => variantOf(port).overrides.some(({ mount }) => mount === port));
  return [...new Set(['', ...ports])].map((port) => {
    const variant = variantOf(port);
    const threshold = (name: string) =>
      variant.overrides.findLast(({ values }) => name in values)?.values[name] ??
      (Number(pack.parameters.find((parameter) => parameter.name === name)?.value) || 0);
    return {
      port: port.slice(0, 512),
      isEnabled: isEnabled(variant),
      errorsPerSecond: threshold('port_errors_warning'),
      usagePercent: threshold('port_usage_warning'),
    };
  });
}

function overridesOf(pack: Pack, check: string): CheckOverride[] {
  return readOverrides(pack).filter((override) => isOverrideOf(override, pack.name, check));
}
