import { execFileSync, spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const SCRIPT = `
const { execSync } = require('node:child_process');
const { listenOnUdp } = require('./agent/cluster/dns/udp-sockets.ts');
(async () => {
  execSync('ip link set lo up && ip address add 192.0.2.1/32 dev lo');
  let rescan;
  const clock = { after: (_, run) => ((rescan = run), () => {}) };
  const close = await listenOnUdp((message) => message, '0.0.0.0', 53, clock);
  execSync('ip address add 192.0.2.2/32 dev lo');
  rescan();
  const client = require('node:dgram').createSocket('udp4').bind(0, '127.0.0.1');
  for (const address of ['192.0.2.1', '192.0.2.2']) {
    client.send('query', 53, address);
    console.log((await require('node:events').once(client, 'message'))[1].address);
  }
  await listenOnUdp(() => {}, '0.0.0.0', 53, clock).catch(({ code }) => console.log(code));
  close();
  client.close();
})();`;

test.runIf(spawnSync('unshare', ['-n', 'ip', 'link']).status === 0)(
  'a wildcard listener responds from the queried address, also one added later',
  { tags: ['root'] },
  () => {
    const words = ['-n', process.execPath, '--require', 'tsx/cjs', '-e', SCRIPT];
    expect(execFileSync('unshare', words, { encoding: 'utf8', timeout: 60_000 })).toBe(
      '192.0.2.1\n192.0.2.2\nEADDRINUSE\n',
    );
  },
);
