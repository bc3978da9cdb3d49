import { z } from 'zod';
import { defineRuleType, joinFindings } from '../definitions/define-rule-type';
import { yesOrNo } from '../definitions/parameter-schemas';
import { absentFinding, textFinding } from '../inspection/text-finding';
import type { Change } from '../planning/change';

const COMMAND_MS = 30_000;

export const kernelModule = defineRuleType({
  name: 'kernel-module',
  summary: 'Loads or blocks a kernel module, now and at boot.',
  parameters: z.strictObject({
    module: z
      .string()
      .regex(/^[A-Za-z0-9][\w-]{0,63}$/, 'expected the name of a module, such as br_netfilter')
      .describe('Module name.'),
    loaded: yesOrNo.default(true).describe('Set to false to block it.'),
  }),
  async inspect({ module: name, loaded }, machine) {
    const id = name.replaceAll('-', '_');
    const isLoaded = (await machine.files.facts(`/sys/module/${id}`)) !== undefined;
    const fileOf = (yes: boolean) =>
      `/etc/${yes ? 'modules-load' : 'modprobe'}.d/opsbro-${id}.conf`;
    const text = loaded ? `${name}\n` : `blacklist ${name}\ninstall ${name} /bin/false\n`;
    const kept = joinFindings([
      await absentFinding(fileOf(!loaded), machine),
      await textFinding({ file: fileOf(loaded) }, machine, () => text),
    ]);
    if (isLoaded === loaded) return kept;
    const is = (yes: boolean) => (yes ? 'loaded' : 'not loaded');
    const load = ['modprobe', '--', name];
    const probe = { is: 'module', name: id } as const;
    const commands = loaded
      ? { words: load }
      : { words: ['modprobe', '--remove', '--', name], back: load, probe };
    const object = `kernel module ${name}`;
    const change: Change = { is: 'command', object, ...commands, timeoutMs: COMMAND_MS };
    return {
      differences: [
        { what: object, expected: is(loaded), found: is(isLoaded) },
        ...kept.differences,
      ],
      changes: [...kept.changes, change],
    };
  },
});
