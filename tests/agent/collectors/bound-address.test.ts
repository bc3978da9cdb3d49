import { expect, test } from 'vitest';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { queryService } from '@/agent/collectors/service/query-service';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { packParameters } from '../../support/pack-parameters';
import { hostWith } from '../../support/recorded-host';

const table = (socket: string) =>
  `sl local rem st\n 0: ${socket} 00000000:0000 0A 00000000:00000000 00:00000000 00000000 100 0 41 1\n`;

/** Only 192.0.2.7 accepts connections. */
function query(socket: string, more = {}, program = 'redis-server') {
  const host = hostWith({ '/proc/7/comm': `${program}\n`, '/proc/net/tcp': table(socket) });
  const memory = { get: () => undefined, set: () => undefined };
  return queryService(
    { host, memory, parameters: packParameters('redis'), signal: new AbortController().signal },
    {
      watch: new ServiceWatch({ pack: 'redis', name: 'Redis', programs: ['redis-server'] }),
      ...{ address: { host: '127.0.0.1', port: 6379 }, isConfigured: true, permissionFix: '' },
      async ask(_, to) {
        if (to.host !== '192.0.2.7') throw new ServiceError('absent', 'refused');
        return { kind: 'data', data: { available: 1 } };
      },
      ...more,
    },
  );
}

const BOUND = '070200C0:18EB';
const DOWN = { data: { available: 0 } };
const NEEDS_SETUP = { facts: { limited: 'it listens on 192.0.2.7:6379, not on 127.0.0.1:6379' } };
const FOLLOWS = { followsAddress: true };
const WITH_TLS = { ...FOLLOWS, address: { host: '127.0.0.1', port: 6379, tls: {} } };

test.each([
  ['is queried there', [BOUND, FOLLOWS], { data: { available: 1 } }],
  ['needs set-up if its pack cannot follow', [BOUND], NEEDS_SETUP],
  ['needs set-up with TLS', [BOUND, WITH_TLS], NEEDS_SETUP],
  ['is down if only another port is open', ['070200C0:18EC', FOLLOWS], DOWN],
  ['is down without its process', [BOUND, FOLLOWS, 'other'], DOWN],
  ['is down if it listens everywhere and still refuses', ['00000000:18EB', FOLLOWS], DOWN],
])("a service bound to the host's own address %s", async (_, given, expected) => {
  expect(await query(...given)).toMatchObject(expected);
});
