import { expect, test } from 'vitest';
import { enteredMonitor, monitorDefinition } from '@/common/monitoring/monitor';
import { runMonitor } from '../../agent/monitoring/probes/run-monitor';
import { smallServer } from '../../support/small-server';

const DOCUMENT = {
  status: 'UP',
  'Disk Space': { free: '217.5', "it's": 1 },
  '@timestamp': 5,
  parts: { 'db.main': 'ok', 'a=b': 1, 0: 'zero', 'db:5432': 'UP' },
  'my-checks': [
    { name: 'db', status: 'UP', ms: 5, tags: ['a'] },
    { name: 'mq', status: 'DOWN', ms: 50, tags: ['a', 'b'] },
  ],
  none: [],
  texts: { empty: '', hex: '0x10', nan: 'NaN', long: `${'a'.repeat(5_000)}!` },
};

async function run(assertion: string, document: unknown = DOCUMENT): Promise<string> {
  const response = `HTTP/1.0 200 OK\r\n\r\n${JSON.stringify(document)}`;
  await using site = await smallServer((socket) => socket.once('data', () => socket.end(response)));
  return await runMonitor(monitor(assertion, site.port));
}

const monitor = (assertion: string, port = 1) => ({
  type: 'http',
  target: `http://127.0.0.1:${port}`,
  json: [assertion],
});

test.each([
  // Plain paths.
  '.status = UP',
  '$.my-checks.0.name = db',
  'my-checks[1][name] = mq',
  'my-checks.length = 2',
  "Disk Space.it's = 1",
  '@timestamp > 4',
  'parts[0] = zero',
  'parts[db:5432] = UP',
  // JSONPath.
  "$['status'] = UP",
  'parts["db.main"] = ok',
  'parts."db.main" = ok',
  "parts.'a=b' = 1",
  "$.my-checks[?(@.name=='db')].status = UP",
  'my-checks[?@.ms < 10 && @.name != "mq"].status=UP',
  "my-checks[?@.name == 'mq']",
  "my-checks[?match(@.name, 'd.')].ms <= 5",
  'my-checks[?length(@.tags) > 1].name = mq',
  'my-checks[?@.ms == $["@timestamp"]].name = db',
  'my-checks[*].ms < 100',
  'my-checks.*.tags.0 = a',
  'my-checks[*].tags.length >= 1',
  'my-checks[-1].name = mq',
  'my-checks[0:1].status = UP',
  'my-checks[0,1].status != LOST',
  '$..ms > 1',
  'Disk Space.free > 100',
  'Disk Space.free <= 217.5',
])('%s is accepted and holds', async (assertion) => {
  expect(enteredMonitor.safeParse(monitor(assertion)).error).toBeUndefined();
  expect(await run(assertion)).toMatch(/^ok/);
});

test.each([
  ['my-checks[*].status = UP', /does not satisfy/],
  ['my-checks[*].status != DOWN', /does not satisfy/],
  ['$..status = UP', /does not satisfy/],
  ['none[*].status = UP', /no JSON field none\[\*\].status/],
  ['none[*].status != DOWN', /no JSON field/],
  ["my-checks[?@.name == 'cache']", /no JSON field/],
  ['Disk Space.free > 300', /does not satisfy/],
  ['texts.empty < 1', /does not satisfy/],
  ['texts.hex > 1', /does not satisfy/],
  ['texts.nan < 1', /does not satisfy/],
  ["texts[?match(@, '(a+)+')]", /no JSON field/],
  ['$..[?$..[?$..[?$..[?$..[?$..x]]]]]', /too many steps/],
])('%s fails', async (assertion, output) => {
  const result = await run(assertion);
  expect(result).toMatch(/^critical/);
  expect(result).toMatch(output);
});

test.each([
  'checks[?(@.name=db)].status = UP',
  "checks[?(@.name=='db'].status = UP",
  'checks[?(@.name =~ /db/)].status = UP',
  "checks[?match(@.name, '(')]",
  'checks[?size(@) > 1]',
  'checks[(@.length-1)].status = UP',
  "checks[@.name=='db'].status = UP",
  'checks[name=db].status = UP',
  'checks[0.status = UP',
  'checks[].status = UP',
  'parts."db.main = ok',
  '[BODY].status == UP',
  'len(checks) > 0',
  'checks.length() > 0',
  '.checks | length > 0',
  '/db/status = UP',
  'status contains UP',
  'status: UP',
  'status =~ UP',
  'status ~= UP',
  'size => 1',
  'status != DOWN and errors < 1',
  'status == any(UP, OK)',
])('%s is refused when entered, but a stored one loads', (assertion) => {
  expect(enteredMonitor.safeParse(monitor(assertion)).error?.issues).toMatchObject([
    { path: ['json'], message: expect.stringMatching(/^expected/) },
  ]);
  expect(monitorDefinition.safeParse(monitor(assertion)).success).toBe(true);
});

test('a search through a response of nearly 1 MiB is within the limit', async () => {
  const items = Array.from({ length: 20_000 }, (_, id) => ({ id, state: { up: true }, tags: [1] }));
  expect(await run('$..[?@.id >= 0].state.up', { items })).toMatch(/^ok/);
});
