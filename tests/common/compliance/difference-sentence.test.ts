import { expect, test } from 'vitest';
import { differenceText } from '@/common/compliance/compliance';

test.each([
  ['nginx', 'running', 'stopped', 'nginx is stopped, but should be running'],
  ['account of user leaver', 'locked', 'not locked', 'account of user leaver is not locked'],
  [
    'package telnet',
    'not installed',
    'installed',
    'package telnet is installed, but should not be',
  ],
  ['/srv/shop', 'a directory', 'nothing', '/srv/shop does not exist'],
  ['/srv/shop', 'a directory', 'a file', '/srv/shop is a file, but should be a directory'],
  ['/etc/rhosts', 'nothing', 'a file', '/etc/rhosts exists, but should not'],
  ['line 3 of /a', 'no such line', '"x"', 'line 3 of /a is forbidden by the rule: "x"'],
  [
    'line 1 of /a',
    'the content defined by the rule',
    'a mismatch (private content hidden)',
    'line 1 of /a differs from the rule (the file is private, so its content is not shown)',
  ],
  ['permissions of /a', '600', '644', 'permissions of /a: expected 600, found 644'],
  ['line 1 of /a', '"running"', '"stopped"', 'line 1 of /a: expected "running", found "stopped"'],
  ['value of x', '1', 'nothing', 'value of x: expected 1, found nothing'],
])('%s, expected as %s and found as %s', (what, expected, found, text) => {
  expect(differenceText({ what, expected, found })).toBe(text);
});
