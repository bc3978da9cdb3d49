import { z } from 'zod';
import { duration } from '@/common/base/definition-schema';
import { defineRuleType } from '../definitions/define-rule-type';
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
  supportsWindows: true,
  parameters: z.strictObject({ after: duration(10_000).describe('Idle timeout, such as 15m.') }),
  inspect({ after }, machine) {
    if (machine.windows !== undefined) {
      return registryFinding(
        POLICY,
        { type: 'dword', data: String(Math.round(after / 1_000)) },
        machine,
      );
    }
    // Without the guard, sourcing the file twice would fail on the read-only variable.
    const text = `[ -n "$TMOUT" ] || { TMOUT=${Math.round(after / 1_000)}; readonly TMOUT; export TMOUT; }\n`;
    return textFinding({ file: FILE, permissions: 0o644 }, machine, () => text);
  },
});
