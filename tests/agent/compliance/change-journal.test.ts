import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ChangeJournal } from '@/agent/compliance/applying/restore/change-journal';
import { StoredSteps } from '@/agent/compliance/applying/stored-steps';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

const DAY_MS = 86_400_000;

test('a clock far ahead expires no change until it has lasted for seven days', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-journal-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [clock, log] = [new FakeClock(), new QuietLog()];
  const open = new StoredSteps({ log, directory });
  const entry = `${clock.wallMs().toString(36).padStart(9, '0')}-00000000.json`;
  writeFileSync(join(directory, entry), '{}');
  clock.jumpWall(400 * DAY_MS);

  /** Old changes expire when the next one begins, even if it fails. */
  async function filesAfterRunning(days: number): Promise<string[]> {
    const journal = new ChangeJournal(directory, { clock, log, open });
    clock.freeze(days * DAY_MS);
    const begun = journal.begin({ rule: 'motd', version: '1', type: 'file' }, () =>
      Promise.reject(new Error('cancelled')),
    );
    await expect(begun).rejects.toThrow('cancelled');
    return readdirSync(directory);
  }
  expect(await filesAfterRunning(0)).toContain(entry);
  expect(await filesAfterRunning(4)).toContain(entry);
  expect(await filesAfterRunning(4)).not.toContain(entry);
});
