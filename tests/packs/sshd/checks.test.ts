import { describe, expect, test } from 'vitest';
import { judgeShipped } from '../shipped-check';

const sshd = (data: object) => ({ data: { sshd: { ports: [22], ...data } } });

describe('the check listens', () => {
  test('is OK while the port is listening', async () => {
    expect(await judgeShipped('sshd.listens', sshd({ available: 1 }))).toMatchObject({
      state: 'ok',
    });
  });

  test('is critical and names the port when nothing listens', async () => {
    expect(await judgeShipped('sshd.listens', sshd({ available: 0 }))).toMatchObject({
      state: 'critical',
      output: expect.stringMatching(/sshd is not listening on port 22.*systemctl status ssh/),
    });
  });

  test('does not run if the server is not expected to run', async () => {
    expect(await judgeShipped('sshd.listens', sshd({}))).toMatchObject({
      state: 'not for this machine',
    });
  });
});

describe('the check failed-logins', () => {
  const tried = (failed_logins_per_minute: number) => sshd({ failed_logins_per_minute });

  test('does not run without a threshold', async () => {
    expect(await judgeShipped('sshd.failed-logins', tried(1_000))).toMatchObject({
      state: 'not for this machine',
    });
  });

  test.each([
    [4.2, 'ok'],
    [5, 'warning'],
  ])('%f a minute is %s with a threshold of five', async (failed, state) => {
    const parameters = { failed_logins_warning: 5 };
    expect(
      await judgeShipped('sshd.failed-logins', { ...tried(failed), parameters }),
    ).toMatchObject({ state, output: expect.stringContaining(failed.toFixed(1)) });
  });
});
