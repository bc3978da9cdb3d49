import { expect, test } from 'vitest';
import { readOrigin, scriptOf } from '@/packs/linux/processes/process-origin';
import { hostWith } from '../../support/recorded-host';

test.each([
  ['/srv/shop/server.js --token secret', '/srv/shop/server.js'],
  ['-Dpassword=secret -jar shop.jar', 'shop.jar'],
  ['-u -m http.server', 'http.server'],
  ['-c login(secret)', undefined],
  ['tool --password secret.py', undefined],
  ['https://user:secret@example.org/a.js', undefined],
  ['', undefined],
])('the arguments %j reveal only the script %j', (words, script) => {
  expect(scriptOf(words.split(' '))).toBe(script);
});

test('a process has its innermost service, and only an interpreter has a script', () => {
  const host = hostWith({
    '/proc/7/cgroup': '0::/user.slice/user@1000.service/app.slice/shop.service\n',
    '/proc/7/cmdline': 'python3\0shop.py\0',
  });
  expect(readOrigin(host, 7, 'python3')).toEqual({ script: 'shop.py', unit: 'shop.service' });
  expect(readOrigin(host, 7, 'vim')).toEqual({ unit: 'shop.service' });
  expect(readOrigin(host, 8, 'node')).toEqual({});
});
