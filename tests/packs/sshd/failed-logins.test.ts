import { expect, test, vi } from 'vitest';
import { failedLogins } from '@/packs/sshd/failed-logins';
import { hostWith } from '../../support/recorded-host';

/** Two failures, each of which PAM logs too. */
const JOURNAL = `pam_unix(sshd:auth): authentication failure; logname= uid=0 euid=0 tty=ssh
Failed password for ada from 127.0.0.1 port 47640 ssh2
error: PAM: Authentication failure for illegal user bob from 127.0.0.1
Failed keyboard-interactive/pam for invalid user bob from 127.0.0.1 port 47642 ssh2
Invalid user Failed password for a from 127.0.0.1 port 47644
`;

test('failed logins are read from the journal after a connection, at a steady rate', async () => {
  let [nowMs, connections, code] = [0, 0, 0];
  const host = {
    ...hostWith({ '/var/log/journal/a/system.journal': '', '/run/systemd/journal/socket': '' }),
    user: { name: 'root', uid: 0, gid: 0 },
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    tryText: () => `7 (sshd) S 1 7 7 0 -1 0 900 ${connections} 0`,
    run: vi.fn(async () => ({ is: 'ended', code, stdout: JOURNAL, stderr: '' })),
  };
  const after = async (runs: number) => {
    for (let at = 1; at < runs; at++) await after(1);
    nowMs += 20_000;
    return failedLogins({ host });
  };
  expect(await after(9)).toEqual({ total: 0, perMinute: 0 });
  expect(host.run).not.toHaveBeenCalled();
  connections += 1;
  expect(await after(9)).toEqual({ total: 6, perMinute: 2 });
  for (let at = 0; at < 3; at++) expect(await after(1)).toEqual({ total: 8, perMinute: 2 });
  code = 1;
  expect(await after(3)).toEqual({
    total: undefined,
    perMinute: undefined,
    failure: 'journalctl failed: exit code 1',
  });
});
