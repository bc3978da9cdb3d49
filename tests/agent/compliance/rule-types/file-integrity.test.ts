// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileIntegrity } from '@/agent/compliance/rule-types/file-integrity';
import { runProgram } from '../run-program';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test('a file changed since its baseline is detected and left unchanged', async () => {
  machine.put('/usr/sbin/sshd', 'program');
  machine.put('/usr/sbin/cron', 'program');
  const taken = (await runProgram(['sha256sum', machine.at('/usr/sbin/sshd')])) as {
    stdout: string;
  };
  const hash = taken.stdout.slice(0, 64);
  machine.put('/root/baseline', `${hash}  /usr/sbin/sshd\n${hash} */usr/sbin/cron\n`);
  const wanted = { files: { '/usr/sbin/none': hash }, baseline: '/root/baseline' };
  machine.put('/usr/sbin/cron', 'PROGRAM');
  const { differences, changes } = await machine.inspect(fileIntegrity, wanted);
  expect([differences.map(({ what }) => what), changes]).toEqual([
    ['SHA-256 of /usr/sbin/none', 'SHA-256 of /usr/sbin/cron'],
    [],
  ]);
  expect(differences[0]?.found).toBe('nothing');
});

test('a missing or invalid baseline is reported', async () => {
  const wanted = { baseline: '/root/baseline' };
  await expect(machine.inspect(fileIntegrity, wanted)).rejects.toThrow('baseline does not exist');
  machine.put('/root/baseline', 'hello\n');
  await expect(machine.inspect(fileIntegrity, wanted)).rejects.toThrow(
    '/root/baseline:1: expected',
  );
});
