// The states of /proc are those of Debian 12's docker.io under systemd.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findEngines, isAsleep } from '@/agent/collectors/containers/find-engines';
import { packParameters } from '../../support/pack-parameters';
import { hostWith } from '../../support/recorded-host';

const LISTENER = 'socket:[4086896]';
const UNIX = `0000000088e371ed: 00000002 00000000 00010000 0001 01 4086896 /run/docker.sock
0000000088e371ee: 00000003 00000000 00000000 0001 03 4086897 /run/docker.sock
`;
const PID = { '/run/docker.pid': '88' };
const DAEMON = { '/proc/88/comm': 'dockerd\n', '/proc/88/cmdline': 'dockerd\0' };
const RUNNING = { ...PID, ...DAEMON };
const SYSTEMD = { '/proc/1/fd/35': LISTENER };
const holding = (target: string) => ({ ...SYSTEMD, '/proc/88/fd/8': target });

function engineOn(files, links, socket = '/var/run/docker.sock') {
  const host = hostWith(
    {
      '/run/systemd/system/unit': '',
      '/lib/systemd/system/docker.socket': '',
      '/proc/1/net/unix': UNIX,
      ...Object.fromEntries(Object.keys(links).map((path) => [path, ''])),
      ...files,
    },
    { links },
  );
  return { host, engine: findEngines(host, packParameters('docker', { socket }))[0] };
}

test.each([
  ['has stopped', {}, SYSTEMD],
  ['is stopping', RUNNING, holding('/dev/null')],
  ['is stopping with a client connected', RUNNING, holding('socket:[4086897]')],
  ['has stopped beside a rootless one', DAEMON, holding('socket:[7]')],
  ['was killed and left its PID file', PID, SYSTEMD],
  ['is a zombie', { ...RUNNING, '/proc/88/cmdline': '' }, SYSTEMD],
])('an engine that %s is not queried', (_, files, links) => {
  const { host, engine } = engineOn(files, links);
  expect(isAsleep(host, engine)).toBe(true);
});

test.each([
  ['runs', RUNNING, holding(LISTENER)],
  ['has another PID file', DAEMON, holding(LISTENER)],
  ['has another program name', PID, holding(LISTENER)],
  ['hides its descriptors', RUNNING, SYSTEMD],
  ['is seen by an agent without root', RUNNING, {}],
  ['is behind a proxy', RUNNING, { ...holding('socket:[7]'), '/proc/1/fd/35': '/dev/null' }],
  [
    'replaced the socket of systemd',
    {
      ...RUNNING,
      '/proc/1/net/unix': `${UNIX}0: 00000002 00000000 00010000 0001 01     7 /var/run/docker.sock\n`,
    },
    holding('socket:[7]'),
  ],
])('an engine that %s is queried', (_, files, links) => {
  const { host, engine } = engineOn(files, links);
  expect(isAsleep(host, engine)).toBe(false);
});

test('an engine that stops during a run gets no further request', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-docker-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  // The link exists only on the recorded host, so a request cannot reach a real engine.
  const socket = join(directory, 'docker.sock');
  const links = { ...holding(LISTENER), [socket]: '/run/docker.sock' };
  const { host, engine } = engineOn(RUNNING, links, socket);
  expect(isAsleep(host, engine)).toBe(false);
  links['/proc/88/fd/8'] = '/dev/null';
  await expect(engine.api.negotiate(new AbortController().signal)).rejects.toThrow(
    'dockerd is not running',
  );
});
