import { expect, test } from 'vitest';
import { interruptedBy } from '@/agent/compliance/planning/change';
import { postCommand } from '@/agent/compliance/planning/post-command';

test.each([
  ['systemctl restart ssh', 'service ssh'],
  ['/usr/bin/systemctl --quiet try-restart -- ssh.service', 'service ssh'],
  ['service ssh restart', 'service ssh'],
  ['rc-service ssh restart', 'service ssh'],
  ['/etc/init.d/ssh restart', 'service ssh'],
])('%s interrupts a service', (text, object) => {
  expect(postCommand(text.split(' '))).toMatchObject({ object, interrupts: true });
});

test('each service of one command counts', () => {
  const change = postCommand(['systemctl', 'restart', 'a', 'b.service']);
  expect(interruptedBy(change)).toEqual(['service a', 'service b']);
});

test.each([
  'systemctl reload ssh',
  'systemctl daemon-reload',
  'service ssh reload',
  'logger restart',
])('%s interrupts nothing', (text) => {
  expect(postCommand(text.split(' ')).interrupts).toBeUndefined();
});
