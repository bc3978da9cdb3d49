import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { FileWatch } from '@/agent/compliance/inspection/file-watch';
import { RunView } from '@/agent/compliance/inspection/run-view';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

test('a new file in a directory that a rule listed runs the rule again', async () => {
  const root = mkdtempSync(join(tmpdir(), 'opsbro-watch-'));
  mkdirSync(join(root, 'sshd_config.d'));
  const [clock, looked, changed] = [new FakeClock(), new Set<string>(), new Set<string>()];
  const watch = new FileWatch({
    clock,
    root,
    log: new QuietLog(),
    onChange: (id) => changed.add(id),
  });
  onTestFinished(() => {
    watch.stop();
    rmSync(root, { recursive: true });
  });
  await using view = new RunView({ clock, root, looked, machine: {} });
  await view.files.names('/sshd_config.d');
  watch.follow('baseline.sshd', looked);
  writeFileSync(join(root, 'sshd_config.d/root.conf'), 'PermitRootLogin yes\n');
  const reported = async () => {
    await clock.advance(1_000);
    return [...changed];
  };
  await expect.poll(reported, { timeout: 10_000 }).toEqual(['baseline.sshd']);
});
