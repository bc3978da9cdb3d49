import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { deliver } from '@/common/node/delivery/deliver';
import { FakeClock } from '../../../support/fake-clock';
import { aMessage, HOSTILE_MESSAGE } from '../../alerting/channels/messages';

const folder = mkdtempSync(join(tmpdir(), 'opsbro-exec-'));
const program = join(folder, 'tell');
afterAll(() => rmSync(folder, { recursive: true }));

function write(script: string): void {
  writeFileSync(program, `#!/bin/sh\n${script}\n`);
  chmodSync(program, 0o755);
}

const send = (line: string, message = aMessage(), programs = [program]) =>
  deliver(parseChannelUrl(line), message, { clock: new FakeClock(), programs, timeZone: 'UTC' });

test('a program gets its exact arguments and the message, but not the environment', async () => {
  write(
    `printf '%s\\n' "$@" > ${folder}/argv; env > ${folder}/env; cat > ${folder}/stdin; echo told`,
  );
  vi.stubEnv('A_SECRET_OF_OURS', 'hush');
  onTestFinished(() => void vi.unstubAllEnvs());
  const outcome = await send(`exec://${program} "a b" '$(id)' * c\\ d; e`, HOSTILE_MESSAGE);
  expect(outcome).toEqual({ is: 'delivered', response: 'told' });
  expect(readFileSync(`${folder}/argv`, 'utf8')).toBe('a b\n$(id)\n*\nc d;\ne\n');
  expect(readFileSync(`${folder}/env`, 'utf8')).toContain('OPSBRO_KIND=problem\n');
  expect(readFileSync(`${folder}/env`, 'utf8')).not.toContain('hush');
  expect(JSON.parse(readFileSync(`${folder}/stdin`, 'utf8'))).toMatchObject({
    type: 'alert.problem',
    data: { incidents: [{ id: '42' }] },
  });
});

test('only locally allowed programs run', async () => {
  write(`touch ${folder}/ran`);
  const outcome = await send(`exec://${program}`, aMessage(), ['/usr/bin/other']);
  expect(outcome).toMatchObject({
    is: 'failed',
    response: expect.stringContaining('is not allowed'),
  });
  expect(() => readFileSync(`${folder}/ran`)).toThrow('ENOENT');
});

test.each([
  ['exit 75', 'failed', 'The program exited with code 75.'],
  ['not-installed 2>/dev/null', 'failed', 'The program exited with code 127.'],
  ['/etc/passwd 2>/dev/null', 'failed', 'The program exited with code 126.'],
  ['echo no such user >&2; exit 1', 'refused', 'The program exited with code 1: no such user'],
  ['kill -9 $$', 'failed', 'The program was killed.'],
  ['head -c 9000000 /dev/zero | tr "\\0" x; exit 0', 'delivered', 'x'.repeat(300)],
  ['exec 0<&-; exit 0', 'delivered', 'exit code 0'],
  ['setsid sleep 20 & echo it rings', 'delivered', 'it rings'],
])('%s is %s', async (script, is, response) => {
  write(script);
  expect(await send(`exec://${program}`)).toEqual({ is, response });
});

test('a missing program is retried', async () => {
  const outcome = await send('exec:///nowhere/tell', aMessage(), ['/nowhere/tell']);
  const response = 'Cannot run /nowhere/tell: ENOENT.';
  expect(outcome).toEqual({ is: 'failed', response, retryAfterMs: 300_000, mayRetryEarly: true });
});
