import { z } from 'zod';
import type { Difference } from '@/common/compliance/compliance';
import type { Change } from '../change';
import { COMPLIANT, defineRuleType, type Finding, manualFinding } from '../define-rule-type';
import {
  assignedValue,
  bootSetting,
  canonicalSysctlValue,
  settingIn,
  sysctlPath,
} from '../formats/sysctl-config';
import type { MachineView } from '../machine-view';
import { yesOrNo } from '../parameter-schemas';
import { joinLines, linesOf, textFinding } from '../text-finding';

/** Read last, even after `99-sysctl.conf`, so that it overrides other files; see sysctl.d(5). */
const FILE = '/etc/sysctl.d/zz-opsbro.conf';
const SET_MS = 10_000;

export const sysctl = defineRuleType({
  name: 'sysctl',
  summary: 'Sets a kernel parameter, now and at boot.',
  parameters: z.strictObject({
    key: z
      .string()
      .regex(/^[a-z0-9_]+(?:[./][A-Za-z0-9_-]+)+$/, 'expected a key such as net.ipv4.ip_forward')
      .describe('Parameter name, such as net.ipv4.ip_forward.'),
    value: z
      .union([z.string(), z.number()])
      .transform((value) => words(String(value)))
      .pipe(z.string().regex(/^[^\0\n]{1,1024}$/, 'expected one line'))
      .describe('Value. Separate multiple numbers with spaces.'),
    kept: yesOrNo
      .default(true)
      .describe(
        `Persist the value in ${FILE}, unless sysctl.d already sets it. If false, only the running kernel is checked.`,
      ),
  }),
  async inspect({ key, value, kept: isKept }, machine) {
    const running = await machine.files.text(`/proc/sys/${sysctlPath(key)}`);
    if (running === undefined) {
      const differences = [{ what: key, expected: value, found: 'no such setting' }];
      return {
        differences,
        changes: [],
        remark: 'the running kernel does not support this parameter',
      };
    }
    const kept = isKept ? await persistenceFinding(key, value, machine) : COMPLIANT;
    const differences: Difference[] = [];
    const changes: Change[] = [...kept.changes];
    if (canonicalSysctlValue(running) !== canonicalSysctlValue(value)) {
      differences.push({
        what: `${key} of the running kernel`,
        expected: value,
        found: words(running),
      });
      changes.push({
        is: 'command',
        object: `sysctl ${key}`,
        words: ['sysctl', '-w', `${key}=${value}`],
        back: ['sysctl', '-w', `${key}=${words(running)}`],
        probe: { is: 'sysctl', name: key },
        timeoutMs: SET_MS,
      });
    }
    return { ...kept, differences: [...differences, ...kept.differences], changes };
  },
});

async function persistenceFinding(
  key: string,
  value: string,
  machine: MachineView,
): Promise<Finding> {
  const expected = canonicalSysctlValue(value);
  const atBoot = await bootSetting(key, machine.files);
  if (atBoot?.value !== expected) {
    const edit = await textFinding({ file: FILE }, machine, (text) =>
      withSetting(text, key, value),
    );
    if (edit.changes.length > 0) return edit;
  }
  // systemd does not read this file, but `sysctl --system` applies it last.
  const atReload = await settingIn('/etc/sysctl.conf', key, machine.files);
  const override = [atBoot, atReload].find((each) => each !== undefined && each.value !== expected);
  if (override === undefined) return COMPLIANT;
  return manualFinding([{ what: `${key} in ${override.path}`, expected, found: override.value }]);
}

/** The kernel puts tabs between numbers. */
function words(value: string): string {
  return value.trim().split(/\s+/).join(' ');
}

function withSetting(text: string, key: string, value: string): string {
  const lines = linesOf(text);
  const isKey = (line: string) => assignedValue(line, key) !== undefined;
  const wanted = `${key} = ${value}`;
  if (lines.filter(isKey).join('\n') === wanted) return text;
  return joinLines([...lines.filter((line) => !isKey(line)), wanted]);
}
