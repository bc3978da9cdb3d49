import { readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { expect, onTestFinished, test } from 'vitest';
import { readWhole } from '@/agent/compliance/files/file-reader';

test.each(['sys/kernel/pid_max', 'sys/kernel/ostype', 'filesystems', 'self/limits'])(
  '/proc/%s has no size, and is read whole',
  { tags: ['linux'] },
  async (name) => {
    const path = `/proc/${name}`;
    const file = await open(path);
    onTestFinished(() => file.close());
    expect((await readWhole(file, path)) === readFileSync(path, 'utf8')).toBe(true);
  },
);

test('a file without a size is read again if it is long', async () => {
  const path = 'agent/compliance/files/file-reader.ts';
  const file = await open(path);
  onTestFinished(() => file.close());
  Object.assign(file, { stat: async () => ({ size: 0, isFile: () => true }) });
  const text = readFileSync(path, 'utf8');
  expect(await readWhole(file, 'long')).toBe(text);
});
