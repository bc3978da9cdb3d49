import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { isSameItem } from '@/common/monitoring/item-name';
import type { ThresholdLevel } from '@/common/monitoring/threshold';
import { defineCommand } from '../define-command';
import { SERVER_OPTIONS, text } from '../options';
import { deviceArgument, findDevice } from './find-device';

type Settings = Pick<ThresholdLevel, 'values' | 'enabled'>;

export const THRESHOLDS_COMMAND = defineCommand({
  path: 'devices thresholds',
  summary: "Show or set the thresholds of a device's check.",
  options: {
    ...SERVER_OPTIONS,
    item: text('name', 'Only for this file system, port or other item.').default(''),
  },
  arguments: {
    device: deviceArgument,
    check: z.string().describe('Check, such as snmp.storage.'),
    settings: z
      .array(z.string())
      .default([])
      .describe('NAME=NUMBER or enabled=false. NAME= inherits the value again.'),
  },
  async run({ options, arguments: { device, check, settings }, out, client }) {
    const { api } = client(options);
    const { nodeId, name } = findDevice(await api.devices.list.query(), device);
    const read = () => api.checks.thresholds.query({ check, nodeId, mount: options.item });
    if (settings.length > 0) {
      const own = (await read()).levels.findLast((level) => isOwn(level, options.item));
      const { pending } = await api.packs.setThresholds.mutate({
        check,
        scope: own?.scope ?? { nodeId, mount: options.item },
        ...settings.reduce(withSetting, {
          values: own?.values ?? {},
          enabled: own?.enabled ?? null,
        }),
      });
      if (pending !== '') out.error(pending);
    }
    const thresholds = await read();
    if (options.json) return out.json(thresholds);
    const { fields, levels, unmatched, conflicts = [] } = thresholds;
    out.table(
      ['level', ...fields.map((field) => field.name), 'enabled'],
      levels
        .filter(({ applies, scope }) => applies || scope?.nodeId === nodeId)
        .map(({ label, values, enabled }) => [
          label,
          ...fields.map((field) => String(values[field.name] ?? '')),
          String(enabled ?? ''),
        ]),
    );
    for (const warning of [...unmatched, ...conflicts]) out.error(warning);
    for (const node of new Set(levels.flatMap(({ ignoredBy }) => ignoredBy)))
      out.error(`The agent on ${node} polls ${name} and ignores overrides. Upgrade it.`);

    function isOwn({ scope }: ThresholdLevel, item: string): boolean {
      if (scope === null || scope.zone + scope.group !== '') return false;
      const isDevice = scope.nodeId === nodeId || scope.nodeId.toLowerCase() === name.toLowerCase();
      return isDevice && isSameItem(item, scope.mount);
    }
  },
});

function withSetting({ values, enabled }: Settings, setting: string): Settings {
  const [, name = '', value] = /^([\w-]+)=(-?\d+(?:\.\d+)?|true|false|)%?$/.exec(setting) ?? [];
  const isBoolean = value === 'true' || value === 'false';
  if (value === undefined || (value !== '' && isBoolean !== (name === 'enabled')))
    throw new AppError(
      'INVALID',
      `Invalid setting "${setting}". Use NAME=NUMBER, NAME=, enabled=true or enabled=false.`,
    );
  if (name === 'enabled') return { values, enabled: isBoolean ? value === 'true' : null };
  const { [name]: _before, ...others } = values;
  return { values: value === '' ? others : { ...others, [name]: Number(value) }, enabled };
}
