import { expect, test } from 'vitest';
import { judgeShipped } from '../shipped-check';

const found = (unexpected: string[], allowed: string[]) =>
  judgeShipped('openports.unexpected', {
    data: { openports: { unexpected } },
    parameters: { allowed },
  });

test('the open ports check does not run without an allowlist', async () => {
  expect(await found([], [])).toMatchObject({ state: 'not for this machine' });
});

test('the check is OK if only allowed ports are open, and names any others', async () => {
  expect(await found([], ['22'])).toMatchObject({ state: 'ok' });
  expect(await found(['tcp/80 of nginx', 'udp/53 of dnsmasq'], ['22'])).toMatchObject({
    state: 'warning',
    output: 'unexpected open ports: tcp/80 of nginx, udp/53 of dnsmasq',
  });
});
