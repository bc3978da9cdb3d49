import { z } from 'zod';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import { yesOrNo } from '../definitions/parameter-schemas';
import { type ModuleFacts, moduleFacts } from '../inspection/modprobe';
import { absentFinding, textFinding } from '../inspection/text-finding';
import type { Change } from '../planning/change';

const COMMAND_MS = 30_000;

export const kernelModule = defineRuleType({
  name: 'kernel-module',
  summary: 'Loads or blocks a kernel module, now and at boot.',
  proof:
    "The module is loaded or built in, or neither with loaded: false; the rule's file exists; and modprobe shows no setting that overrides it. insmod and the initramfs can still load a blocked module.",
  parameters: z.strictObject({
    module: z
      .string()
      .regex(/^[A-Za-z0-9][\w-]{0,63}$/, 'expected the name of a module, such as br_netfilter')
      .describe('Module name.'),
    loaded: yesOrNo.default(true).describe('Set to false to block it.'),
  }),
  manages: ({ module: name, loaded }) =>
    valueClaims(`kernel module ${name.replaceAll('-', '_')}`, { status: loaded }),
  async inspect({ module: name, loaded }, machine) {
    const id = name.replaceAll('-', '_');
    const facts = await moduleFacts(name, machine);
    const isLoaded =
      facts.isBuiltIn || (await machine.files.facts(`/sys/module/${facts.id}`)) !== undefined;
    const fileOf = (yes: boolean) =>
      `/etc/${yes ? 'modules-load' : 'modprobe'}.d/opsbro-${id}.conf`;
    const text = loaded ? `${name}\n` : `blacklist ${name}\ninstall ${name} /bin/false\n`;
    const kept = joinFindings([
      await absentFinding(fileOf(!loaded), machine),
      await textFinding({ file: fileOf(loaded) }, machine, () => text),
    ]);
    const object = `kernel module ${name}`;
    if (facts.isBuiltIn && !loaded)
      return manualFinding(
        [{ what: object, expected: 'not loaded', found: 'built into the kernel' }],
        'modprobe cannot block it; use another kernel or waive the rule',
      );
    if (isLoaded === loaded)
      return kept.differences.length > 0 ? kept : overrideFinding(name, loaded, facts);
    const is = (yes: boolean) => (yes ? 'loaded' : 'not loaded');
    const load = ['modprobe', '--', name];
    const probe = { is: 'module', name: facts.id } as const;
    const commands = loaded
      ? { words: load }
      : { words: ['modprobe', '--remove', '--', name], back: load, probe };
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

/** Whether the rest of modprobe's configuration defeats the rule's file. */
function overrideFinding(name: string, loaded: boolean, facts: ModuleFacts): Finding {
  const { id, isBuiltIn, isBlacklisted, install } = facts;
  const isDisabled = install !== undefined && /^(?:\S*\/)?(?:true|false)$/.test(install);
  const drift = (expected: string, found: string, remark = 'see "modprobe --showconfig"') =>
    manualFinding([{ what: `kernel module ${name}`, expected, found }], remark);
  if (loaded)
    return !isBuiltIn && (isBlacklisted || isDisabled)
      ? drift('loaded at boot', 'blocked by another setting')
      : COMPLIANT;
  if (isDisabled) return COMPLIANT;
  if (id !== name.replaceAll('-', '_'))
    return drift('blocked', `an alias of ${id}`, `set module to ${id}`);
  return install === undefined ? COMPLIANT : drift('blocked', `installed by ${install}`);
}
