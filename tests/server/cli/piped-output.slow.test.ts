// Covers: server/cli
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { ServerProcess } from '../../integration/several-servers';
import { testFolder } from '../db/transfer/transfer-rig';

test('output beyond the capacity of a pipe is complete', async () => {
  using folder = testFolder();
  const server = new ServerProcess(folder.path);
  const file = join(folder.path, 'targets.txt');
  writeFileSync(file, Array.from({ length: 1_000 }, (_, at) => `db-${at}.example:1\n`).join(''));
  try {
    await server.start();
    const command = `"$0" dist/server/cli.mjs monitors import "$1" --dry-run --json --data "$2" | cat`;
    const { stdout } = await promisify(execFile)(
      'sh',
      ['-c', command, process.execPath, file, folder.path],
      { maxBuffer: 2 ** 24 },
    );
    expect(JSON.parse(stdout).lines).toHaveLength(1_000);
  } finally {
    await server.end('SIGTERM');
  }
});
