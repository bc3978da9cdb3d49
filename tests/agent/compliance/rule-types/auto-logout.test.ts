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

test.each([
  ['a.sh', 'export TMOUT=0', false],
  ['a.sh', 'TMOUT="7200"', false],
  ['a.sh', 'readonly TMOUT=600', true],
  ['a.sh', '# TMOUT=0', true],
  ['a.sh.old', 'TMOUT=0', true],
  ['z.sh', 'TMOUT=0', true],
])('with %s containing %s, the rule and bash agree on %s', async (name, text, isLimited) => {
  machine.put(`/etc/profile.d/${name}`, `${text}\n`);
  const { differences } = await machine.mend(autoLogout, { after: '15m' });
  const login = `for file in ${machine.at('/etc/profile.d')}/*.sh; do . $file; done\n((TMOUT > 0 && TMOUT <= 900))`;
  const end = await runProgram(['bash', '-c', login]);
  expect([differences.length === 0, end.is === 'ended' && end.code === 0]).toEqual([
    isLimited,
    isLimited,
  ]);
});
