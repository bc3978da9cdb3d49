import { expect, test } from 'vitest';
import { differenceText } from '@/common/compliance/compliance';
import { CONTENT_HIDDEN } from '@/common/compliance/difference-sentence';
import { parseDifferences, remediationText } from '@/common/compliance/remediation-text';

test.each([
  ['account of user leaver', 'locked', 'not locked', 'Locked the account leaver'],
  ['user ada', 'a user', 'nothing', 'Created the account ada'],
  ['shell of user ada', '/bin/sh', '/bin/bash', 'Set the shell of user ada to /bin/sh'],
  ['group ops', 'nothing', 'a group', 'Removed the group ops'],
  ['package nginx', 'installed', 'not installed', 'Installed the package nginx'],
  ['package ssl', '3.1 or newer', 'installed, 3.0', 'Upgraded the package ssl'],
  ['package ssl', '2.9', 'installed, 3.0', 'Installed version 2.9 of ssl'],
  ['package telnet', 'not installed', 'installed, 1', 'Removed the package telnet'],
  ['state of service cron', 'active', 'failed', 'Started the service cron'],
  ['startup mode of service cron', 'disabled', 'enabled', 'Disabled the service cron'],
  ['kernel module dccp', 'not loaded', 'loaded', 'Unloaded the kernel module dccp'],
  ['permissions of /etc/a', '0644', '0600', 'Set the permissions of /etc/a to 0644'],
  ['line 2 of /etc/a', '"port=80"', '"port=81"', 'Wrote "port=80" to /etc/a'],
  ['line 2 of /etc/a', 'no such line', '"port=81"', 'Updated /etc/a'],
  ['/etc/a', 'a file', 'nothing', 'Created /etc/a'],
  ['/etc/a', 'nothing', 'a file', 'Removed /etc/a'],
  ['/srv/a', 'a directory', 'nothing', 'Created the directory /srv/a'],
  ['/srv/now', 'a link to /srv/2', 'nothing', 'Linked /srv/now to /srv/2'],
  ['/data', 'mounted', 'not mounted', 'Mounted /data'],
  ['vm.swappiness of the running kernel', '1', '60', 'Set the kernel parameter vm.swappiness to 1'],
  ['route to 10.0.0.0/8', 'none via 10.1.1.1', 'via 10.1.1.1', 'Removed the route to 10.0.0.0/8'],
  ['sha256 of /opt/a', 'ab12', 'nothing', 'Downloaded /opt/a'],
  ['HKLM\\A\\B', 'no value', 'dword 1', 'Removed the registry value HKLM\\A\\B'],
  ['constructor', 'constructor', 'x', 'Updated constructor'],
])('%s, expected %s and found %s, is worded as what was done', (what, expected, found, text) => {
  expect(remediationText([{ what, expected, found }])).toBe(text);
});

test.each([
  ['account of user leaver', 'locked', 'not locked', 'Locked the account leaver'],
  ['account of user ada', 'not locked', 'locked', 'Unlocked the account ada'],
  ['user ada', 'a user', 'nothing', 'Created the account ada'],
  ['package nginx', 'installed', 'not installed', 'Installed the package nginx'],
  ['startup mode of service cron', 'disabled', 'enabled', 'Disabled the service cron'],
  ['/etc/a', 'nothing', 'a file', 'Removed /etc/a'],
  ['/etc/a', 'a file', 'nothing', 'Created /etc/a'],
  ['line 3 of /etc/a', 'no such line', '"x is not y"', 'Updated /etc/a'],
  ['line 3 of /etc/a', 'the content', `a mismatch ${CONTENT_HIDDEN}`, 'Updated /etc/a'],
])('the text of an event about %s is enough to word it', (what, expected, found, text) => {
  expect(remediationText(parseDifferences(differenceText({ what, expected, found })))).toBe(text);
});

test('two changes are named, and the others counted', () => {
  const text = ['a', 'b', 'c', 'd'].map((name) => `/${name}: expected a file, found nothing`);
  expect(remediationText(parseDifferences(text.join('; ')))).toBe(
    'Created /a, created /b and made 2 more changes',
  );
});
