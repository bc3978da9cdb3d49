import { expect, test } from 'vitest';
import { NO_AGENT } from '@/agent/collectors/agent-view';
import nginx from '@/packs/nginx/collectors/nginx';
import { NGINX } from '@/packs/webserver/servers';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';
import { smallServer } from '../../support/small-server';

const LISTENING_ON_8443 = `  sl  local_address rem_address   st
   0: 00000000:20FB 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1 1
`;

test('a reload that moves the listener is no outage, although the old one is cached', async () => {
  const closed = await smallServer(() => undefined);
  await closed[Symbol.asyncDispose]();
  const path = '/etc/nginx/nginx.conf';
  const hostOn = (port) =>
    hostWith({
      '/proc/7/comm': 'nginx\n',
      '/proc/net/tcp': LISTENING_ON_8443,
      [path]: `http { server { listen ${port}; } }`,
    });
  const host = hostOn(8443);
  const config = NGINX.read(hostOn(closed.port), path);
  Object.assign(NGINX.cache(host), { path, config, untilMs: host.nowMs() + 25_000 });
  const agent = { ...NO_AGENT, parametersOf: (pack) => packParameters(pack, {}) };
  const collector = { ...nginx, collect: (context) => nginx.collect({ ...context, agent }) };
  const parameters = packParameters('nginx', { url: `http://127.0.0.1:${closed.port}/status` });
  expect(await collectWith(parameters, collector, host)).toMatchObject({
    facts: { limited: expect.stringContaining('nginx does not listen on') },
  });
});
