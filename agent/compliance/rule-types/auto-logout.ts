import { z } from 'zod';
import { duration } from '@/common/base/definition-schema';
import { valueClaims } from '../definitions/claims';
import {
  defineRuleType,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import { readConfiguration } from '../inspection/configuration-files';
import type { MachineView } from '../inspection/machine-view';
import { registryFinding } from '../inspection/registry-finding';
import { textFinding } from '../inspection/text-finding';

const FILE = '/etc/profile.d/opsbro-logout.sh';
/** The policy "Interactive logon: Machine inactivity limit". */
const POLICY = {
  key: 'SOFTWARE\\Microsoft\\Windows\\CurrentVersion\\Policies\\System',
  name: 'InactivityTimeoutSecs',
};

export const autoLogout = defineRuleType({
  name: 'auto-logout',
  summary: 'Logs out idle shells. On Windows, locks idle sessions.',
  proof:
    'The profile script exists, and no earlier system profile assigns a longer or unlimited TMOUT; on Windows, the policy value is set. Open sessions, non-login shells and shells that ignore TMOUT are not covered.',
  supportsWindows: true,
  parameters: z.strictObject({ after: duration(10_000).describe('Idle timeout, such as 15m.') }),
  manages: ({ after }) => valueClaims('idle sessions', { timeout: Math.round(after / 1_000) }),
  async inspect({ after }, machine) {
    if (machine.windows !== undefined) {
      return registryFinding(
        POLICY,
        { type: 'dword', data: String(Math.round(after / 1_000)) },
        machine,
      );
    }
    // Without the guard, sourcing the file twice would fail on the read-only variable.
    const text = `[ -n "$TMOUT" ] || { TMOUT=${Math.round(after / 1_000)}; readonly TMOUT; export TMOUT; }\n`;
    return joinFindings([
      await textFinding({ file: FILE, permissions: 0o644 }, machine, () => text),
      await overrideFinding(Math.round(after / 1_000), machine),
    ]);
  },
});

/** The script keeps an earlier TMOUT. A login shell is not asked, because it runs every profile. */
async function overrideFinding(seconds: number, { files }: MachineView): Promise<Finding> {
  const profiles = await readConfiguration(
    ['/etc/environment', '/etc/bash.bashrc', '/etc/profile', '/etc/profile.d/'],
    files,
  );
  const last = profiles
    .filter(
      ({ path }) => !path.startsWith('/etc/profile.d/') || (path.endsWith('.sh') && path < FILE),
    )
    .flatMap(({ path, text = '' }) => {
      const code = text.replace(/(?<!\S)#.*/g, '');
      const early = path === '/etc/profile' ? code.replace(/\/etc\/profile\.d.*/s, '') : code;
      return [...early.matchAll(/\bTMOUT=["']?(\d+)/g)].map(([, value]) => ({ path, value }));
    })
    .at(-1);
  const found = Number(last?.value ?? seconds);
  const difference = {
    what: `TMOUT in ${last?.path}`,
    expected: String(seconds),
    found: String(found),
  };
  return manualFinding(found === 0 || found > seconds ? [difference] : []);
}
