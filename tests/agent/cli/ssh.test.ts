import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runOverSsh } from '@/agent/cli/deploy/ssh';

test.runIf(existsSync('/usr/bin/ssh'))('ssh connects despite a RemoteCommand', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'opsbro-ssh-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const configFile = join(folder, 'config');
  writeFileSync(configFile, `RemoteCommand tmux\nProxyCommand touch ${folder}/connected\n`);
  await expect(runOverSsh('web.invalid', { configFile }, { command: 'true' })).rejects.toThrow();
  expect(existsSync(join(folder, 'connected'))).toBe(true);
});
