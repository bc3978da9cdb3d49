import { expect, test } from 'vitest';
import { group } from '@/agent/compliance/rule-types/group';
import { hostsEntry } from '@/agent/compliance/rule-types/hosts-entry';
import { resolver } from '@/agent/compliance/rule-types/resolver';
import { user } from '@/agent/compliance/rule-types/user';
import {
  canCompareWith,
  expectAgreement,
  filesOf,
  installPrograms,
  runInside,
  testMachine,
} from './differential';

const withGetent = test.runIf(canCompareWith('/usr/bin/getent'));

withGetent('users agree with getent', async () => {
  const machine = testMachine();
  await expectAgreement(machine, {
    type: user,
    parameters: { name: 'web', uid: 33, shell: '/bin/sh' },
    path: '/etc/passwd',
    texts: await filesOf([
      '  web:x:33:33::/:/bin/sh',
      'web:x:033:33::/:/bin/sh',
      '#web:x:33:33::/:/bin/sh',
      'web:x:0x21:33::/:/bin/sh',
      'web:x:33:::/:/bin/sh',
      'web:x:34:33',
      'web:x:33:33::/:/bin/sh\r',
      'web:x:33:33::/:/bin/sh:',
    ]),
    isInEffect: () =>
      runInside(machine, 'getent -s files passwd web || true') === 'web:x:33:33::/:/bin/sh\n',
  });
});

withGetent('groups agree with getent', async () => {
  const machine = testMachine();
  await expectAgreement(machine, {
    type: group,
    parameters: { name: 'web', gid: 33 },
    path: '/etc/group',
    texts: await filesOf(['web:x:33', '\tweb:x: 33:a,b', '#web:x:33:', 'web:x::', 'web:x:34:']),
    isInEffect: () =>
      runInside(machine, 'getent -s files group web || true').startsWith('web:x:33:'),
  });
});

withGetent('hosts entries agree with getent', async () => {
  const machine = testMachine();
  machine.put('/etc/host.conf', 'multi on\n');
  await expectAgreement(machine, {
    type: hostsEntry,
    parameters: { address: 'fd00:0::5', names: ['db', 'Sql'] },
    path: '/etc/hosts',
    texts: await filesOf([
      'FD00::0005\tDB sql\r',
      ' fd00::5 db\nfd00::5 sql#x',
      'fd00::5 db # sql',
      'fd00::6 web DB # x',
      '#fd00::6 db',
      '192.0.2.1 db',
    ]),
    isInEffect: () =>
      /^(?:fd00::5 .*\n)+$/.test(
        runInside(machine, 'getent -s files hosts db sql || echo missing'),
      ),
  });
});

withGetent.each([
  ['files dns', '192.0.2.5', true],
  ['dns files', '192.0.2.5', true],
  ['dns files', 'fd00::5', true],
  ['dns [UNAVAIL=return] files', '192.0.2.5', false],
  ['dns # files', 'fd00::5', false],
])('with "hosts: %s" and no DNS server, %s is resolved: %s', async (sources, address, isFound) => {
  const machine = testMachine();
  installPrograms(machine);
  machine.put('/etc/nsswitch.conf', `hosts: ${sources}\n`);
  const entry = { address, names: ['db', 'sql'] };
  const { differences } = await machine.mend(hostsEntry, entry);
  expect(differences).toMatchObject(isFound ? [] : [{ found: 'none' }, { found: 'none' }]);
  expect((await machine.mend(hostsEntry, { ...entry, file: '/etc/other' })).differences).toEqual(
    [],
  );
});

/** Prints the timeout, attempts, flags, IPv4 servers and search list from glibc's resolver state. */
const PRINT_RESOLVER = `
from ctypes import *
class State(Structure):
    _fields_ = [("times", c_int * 2), ("flags", c_ulong), ("count", c_int), ("servers", c_int * 12), ("id", c_ushort), ("search", c_char_p * 7)]
libc = CDLL("libc.so.6")
libc.__res_init()
libc.__res_state.restype = POINTER(State)
state = libc.__res_state().contents
print(state.times[:], state.flags, state.servers[:], state.search[:])
`;

test.runIf(canCompareWith('/usr/bin/python3'))('resolv.conf agrees with glibc', async () => {
  const machine = testMachine();
  const path = '/etc/resolv.conf';
  const state = () => runInside(machine, `python3 -S -c '${PRINT_RESOLVER}'`);
  const plain = 'nameserver 192.0.2.1\nsearch a.test\noptions timeout:2 rotate\n';
  machine.put(path, plain);
  const expected = state();
  const additions = await filesOf(
    [
      ' nameserver 192.0.2.2',
      'nameserver 192.0.2.2',
      'domain a.test',
      'search b.test',
      '; search b.test',
      'options timeout:3',
      'options\ttimeout:2',
    ],
    4,
  );
  await expectAgreement(machine, {
    type: resolver,
    parameters: { servers: ['192.0.2.1'], search: ['a.test'], options: ['rotate', 'timeout:2'] },
    path,
    texts: [
      ` ${plain}`,
      plain.replace('\n', '\r\n'),
      plain.replace('\n', ' # x\n'),
      ...additions.map((text) => plain + text),
    ],
    isInEffect: () => state() === expected,
  });
});
