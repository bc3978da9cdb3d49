import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openSecretCipher } from '@/server/access/secrets/secret-cipher';
import { HeartbeatSender } from '@/server/alerting/heartbeat';
import { FakeClock } from '../../support/fake-clock';
import { smallServer } from '../../support/small-server';
import { openTestDatabase, quietLog } from '../../support/test-database';

const MINUTE = 60_000;
const TAKEN = 'HTTP/1.1 200 OK\r\ncontent-length: 0\r\nconnection: close\r\n\r\n';

test('the external heartbeat is sent every minute while alert delivery works', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-heartbeat-'));
  await using database = await openTestDatabase();
  await using outside = await smallServer((socket) => socket.on('data', () => socket.end(TAKEN)));
  const clock = new FakeClock();
  const seal = openSecretCipher(directory);
  seal.makeKey();
  let works = true;
  let looks = 0;
  const isWorking = async () => {
    looks += 1;
    return works;
  };
  const heartbeat = new HeartbeatSender({ database, seal, clock, log: quietLog, isWorking });
  const last = async () => (await heartbeat.show()).last;
  heartbeat.start();
  await clock.advance(MINUTE);
  expect(await heartbeat.show()).toEqual({ host: null, last: null });

  await heartbeat.save(database, `http://127.0.0.1:${outside.port}/ping/a-secret`);
  await clock.advance(MINUTE);
  await expect.poll(last).toEqual({ atMs: clock.wallMs(), isTaken: true, response: '200' });
  expect((await heartbeat.show()).host).toBe(`127.0.0.1:${outside.port}`);
  works = false;
  for (let count = 2; count <= 6; count++) {
    await clock.advance(MINUTE);
    await expect.poll(() => looks).toBe(count);
  }
  works = true;
  await clock.advance(MINUTE);
  await expect.poll(last).toMatchObject({ atMs: clock.wallMs() });
  expect(outside.connections).toBe(2);
  await heartbeat.stop();
  rmSync(directory, { recursive: true });
});
