import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { detachedCommand } from '@/agent/platform/detached-command';
import { findDescendants } from '../../support/leaks/descendants';

test.each([
  ['SIGTERM to its group', 'kill -TERM 0'],
  ['SIGHUP to its group', 'kill -HUP 0'],
  ['SIGKILL to its first process', 'kill -KILL $$'],
])('%s at any line of the wrapper leaves no process', async (_, interruption) => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-detached-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const wrapped = (name: number) =>
    detachedCommand(['true'], {
      pipes: join(directory, String(name)),
      killAfterMs: 600_000,
      isService: false,
    });
  const lines = wrapped(0)[2]?.split('\n') ?? [];
  const children = lines.map((_line, index) => {
    const script = lines.toSpliced(index, 0, interruption).join('\n');
    const [program = '', ...words] = wrapped(index).with(2, script);
    return spawn(program, words, { detached: true, stdio: 'ignore' });
  });
  await Promise.all(children.map((child) => once(child, 'exit')));
  expect(children.at(-1)?.signalCode).not.toBeNull();
  const sessions = new Set(children.flatMap(({ pid }) => pid ?? []));
  await expect.poll(() => findDescendants(new Set(), sessions, 'NONE=')).toEqual([]);
});
