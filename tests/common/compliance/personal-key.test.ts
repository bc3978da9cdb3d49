import { expect, test } from 'vitest';
import { namesAccount } from '@/common/compliance/access/personal-key';

test.each([
  ['ada@laptop', 'ada', true],
  ['Ada Byron', 'ada', true],
  ['ada.byron@example.org', 'ada', true],
  ['ada.byron@example.org', 'ada.byron', true],
  ['adam@laptop', 'ada', false],
  ['ada@ubuntu', 'ubuntu', false],
  ['', 'ada', false],
])('the comment %j names the account %s: %s', (comment, account, expected) => {
  expect(namesAccount(comment, account)).toBe(expected);
});
