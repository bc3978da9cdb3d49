import { expect, test } from 'vitest';
import { judgeShipped } from '../shipped-check';

const found = (unexpected: object[], allowed: string[]) =>
  judgeShipped('openports.unexpected', {
    data: { openports: { unexpected_ports: unexpected } },
    parameters: { allowed },
  });

test('the open ports check does not run without an allowlist', async () => {
  expect(await found([], [])).toMatchObject({ state: 'not for this machine' });
});

test('the check is OK if only allowed ports are open, and names any others', async () => {
  expect(await found([], ['22'])).toMatchObject({ state: 'ok' });
  expect(
    await found(
      [
        { name: 'tcp/80', process: 'nginx' },
        { name: 'udp/53', process: 'dnsmasq' },
      ],
      ['22'],
    ),
  ).toMatchObject({
    state: 'warning',
    output: 'unexpected open port tcp/80 of nginx; unexpected open port udp/53 of dnsmasq',
  });
});
