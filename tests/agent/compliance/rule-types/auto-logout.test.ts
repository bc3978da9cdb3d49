// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { autoLogout } from '@/agent/compliance/rule-types/auto-logout';
import { runProgram } from '../run-program';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test('sourcing the script, even twice, sets a read-only timeout', async () => {
  machine.put('/etc/profile.d/x.sh', '');
  expect((await machine.mend(autoLogout, { after: '15m' })).differences).toEqual([]);
  const file = machine.at('/etc/profile.d/opsbro-logout.sh');
  const end = await runProgram(['sh', '-c', `. ${file}; . ${file}; echo $TMOUT; TMOUT=0`]);
  expect(end).toMatchObject({ stdout: '900\n', code: expect.not.toBeOneOf([0]) });
});
