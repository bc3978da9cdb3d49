import { afterAll, beforeAll, expect, test } from 'vitest';
import { monitorDefinition, type ProbedMonitor } from '@/common/monitoring/monitor';
import { probeOf } from '@/common/monitoring/probe-request';
import { expandSecrets } from '@/common/monitoring/probe-secrets';
import { systemClock } from '@/common/node/system-clock';
import { hashOfText } from '@/common/node/text-hash';
import { createSecretStore } from '@/server/access/secrets/secret-store';
import { MonitorSecrets } from '@/server/monitors/monitor-secrets';
import { FakeClock } from '../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';
import { actorFor, admin } from '../../support/test-server';

const [target, body] = ['https://shop.test/', `p=\${P}`];
const cipher = {
  seal: (_: string, value: string) => Buffer.from(value),
  open: (_: string, sealed: Uint8Array) => Buffer.from(sealed).toString(),
};
const store = createSecretStore(cipher as never, new FakeClock());
let database: TestDatabase;

beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database?.close());

/** The body that the monitor sends, after storing `value` if there is one. */
async function sent(name: string, options: object, value?: string): Promise<string> {
  const audit = { record: async () => undefined };
  const secrets = new MonitorSecrets({
    database,
    clock: systemClock,
    secrets: store,
    audit,
  } as never);
  const definition = monitorDefinition.parse({ type: 'http', target, body, ...options });
  if (value !== undefined)
    await secrets.save({ name, definition }, { P: value }, actorFor(admin, systemClock));
  const probe = probeOf(
    await secrets.withEncoding(name, definition as ProbedMonitor),
    await secrets.resolve({ name, definition }),
  );
  return probe.type === 'definition' && probe.definition.type === 'http'
    ? expandSecrets(probe.definition.body, probe.secrets)
    : '';
}

function warnings(name: string, options: object): Promise<string[]> {
  const definition = monitorDefinition.parse({ type: 'http', target, body, ...options });
  return new MonitorSecrets({ database, secrets: store } as never).warnings({ name, definition });
}

test('the secret of a new monitor is encoded, and is valid for one server name', async () => {
  expect(await sent('new', {}, 'a%2B&')).toBe('p=a%252B%26');
  await expect(sent('new', { servername: 'other.test' })).rejects.toThrow(/Enter the secret P/);
});

test('a secret of version 0.2.0 and its replacements are sent as entered', async () => {
  const binding = hashOfText(
    JSON.stringify([target, '', [], body, '', '', '', '', true, '', [], '']),
  );
  const key = { owner: 'monitor:old', name: 'P', scope: binding, binding };
  await store.put(database, key, 'a%2B', 'admin');
  expect(await sent('old', {})).toBe('p=a%2B');
  expect(await warnings('old', {})).toEqual([]);
  expect(await sent('old', {}, 'b%2B')).toBe('p=b%2B');
  expect(await sent('old', { group: 'web' }, 'c%2B')).toBe('p=c%2B');
  expect(await sent('old', { encode_secrets: true }, 'd+')).toBe('p=d%2B');
});

test.each<[string, object, number]>([
  ['p%40ssword', {}, 1],
  ['p\\"ssword', { body: `{"p":"\${P}"}` }, 1],
  ['p\\u00e4ssword', { body: `{"p":"\${P}"}` }, 1],
  ['p&amp;ssword', { body: `<p>\${P}</p>` }, 1],
  ['p@ssword 100%', {}, 0],
  ['p\\ssword%40', { body: `{"p":"\${P}"}` }, 0],
  ['p%40ssword', { body: '', bearer: `\${P}` }, 0],
  ['p%40ssword', { encode_secrets: false }, 0],
  ['p%40ssword', { encode_secrets: true }, 0],
])(
  'the secret %s with %j has %i warnings, which do not quote it',
  async (value, options, count) => {
    await sent('login', options, value);
    const found = await warnings('login', options);
    expect(found).toEqual(Array(count).fill(expect.stringContaining('encode_secrets: false')));
    expect(found.join()).not.toContain('ssword');
  },
);
