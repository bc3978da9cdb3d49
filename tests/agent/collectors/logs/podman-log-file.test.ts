// Podman itself is tested in tests/services/container-logs.test.ts.
import { mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { PodmanLogFile } from '@/agent/collectors/logs/podman-log-file';

const RECORDS = `2026-01-02T04:04:05.120000000+01:00 stdout P one
2026-01-02T04:04:05.340000000+01:00 stderr F two
`;

function logFile() {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-podman-log-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'ctr.log');
  writeFileSync(path, RECORDS);
  return path;
}

async function hold(path: string, userId = 0) {
  const file = await PodmanLogFile.hold({ path, api: { userId } }, Number.POSITIVE_INFINITY);
  onTestFinished(() => file?.close());
  return file;
}

describe.runIf(process.platform === 'linux')("Podman's log file", () => {
  test.each([
    ['2026-01-02T03:04:05Z', [true, true]],
    ['2026-01-02T04:04:05.34+01:00', [false, true]],
    ['2026-01-02T03:04:06Z', [false, false]],
  ])('is read after its deletion, with the time %s of the API', async (known, matches) => {
    const path = logFile();
    const file = await hold(path);
    rmSync(path);
    const { entries, isWhole } = await file.tail(1_000, known);
    expect(entries.map(({ stream, bytes }) => `${stream} ${bytes}`)).toEqual(['0 one', '1 two\n']);
    expect(entries.map(({ stamp }) => stamp === known)).toEqual(matches);
    expect(isWhole).toBe(true);
  });

  test("is refused if it is another user's, or no regular file", async () => {
    const path = logFile();
    const { uid } = statSync(path);
    symlinkSync(path, `${path}.link`);
    expect(await hold(path, uid)).toBeDefined();
    expect(await hold(path, uid + 1)).toBeUndefined();
    expect(await hold(`${path}.link`, uid + 1)).toBeUndefined();
    expect(await hold(join(path, '..'))).toBeUndefined();
    expect(await hold(`${path}.missing`)).toBeUndefined();
  });
});
