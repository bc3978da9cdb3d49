import { expect, test } from 'vitest';
import { jsonProblem, parseJsonAssertion } from '@/common/monitoring/json-assertion';
import { enteredMonitor, monitorDefinition, monitorWarnings } from '@/common/monitoring/monitor';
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
  const body = typeof document === 'string' ? document : JSON.stringify(document);
  const response = `HTTP/1.0 200 OK\r\n\r\n${body}`;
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
  // Counts.
  "count(my-checks[?(@.status=='UP')]) > 0",
  "count($.my-checks[?@.status=='GONE']) = 0",
  'count(my-checks[*].tags[*]) = 3',
  'count(none[*]) = 0',
  // Literal values.
  'status != "DOWN, FAILED"',
  "status != 'False'",
  'status != \'say "no"\'',
  'status != Service Unavailable',
  "status != it's down",
  'status != https://shop.example/a?b#c',
  'status != none',
  'status != null',
  'my-checks != []',
  'my-checks[1].tags = ["a", "b"]',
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
  ["count(my-checks[?@.status=='DOWN']) = 0", /does not satisfy/],
  ["count(absent[?@.status=='DOWN']) = 0", /no JSON field absent/],
  ["count(status[?@.status=='DOWN']) = 0", /no JSON field status/],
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
  ...['nil', 'undefined', '5xx', '500-599', '1..5', '+5', '$.other']
    .concat([
      '“DOWN”',
      '‘DOWN’',
      '«DOWN»',
      '`DOWN`',
      '"DOWN',
      'DOWN"',
      "'DOWN",
      "DOWN'",
      'DOWN\u200b',
    ])
    .concat(['DOWN, FAILED', 'DOWN|FAILED', 'DOWN or FAILED', 'DOWN/FAILED', 'DOWN FAILED'])
    .concat(['["DOWN","FAILED"]', '[DOWN]', '(DOWN)', '"A", "B"', "'A' or 'B'", '"A" && b = 1'])
    .concat(['/down/i', '^DOWN', 'DOWN$', 'DOWN*', 'ERR.+', '%DOWN%', 'E\\d', '!UP'])
    .concat(['DOWN;', '"DOWN";', 'DOWN # why', 'false // why', 'DOWN -- why'])
    .map((value) => `status != ${value}`),
  'status = UP|OK',
  'ids = [9007199254740993]',
  'items[?@.id == 9007199254740993]',
  "checks[?(@.status=='UP')].length > 0",
  "checks[?@.status=='GONE'].length = 0",
  'checks[*].length = 2',
  'checks[0:2].length = 2',
  'count(checks) = 2',
  'count(checks[*])',
  'checks.# = 2',
  'checks.#.status = UP',
  '/status = UP',
  '#/status = UP',
  'db?.status = UP',
  '{.status} = UP',
  'parts[“db”] = UP',
])('%s loads with a warning', (assertion) => {
  expect(monitorWarnings(monitorDefinition.parse(monitor(assertion)))).toEqual([
    expect.stringMatching(/^json: expected/),
  ]);
});

test.each([
  ['dataDir = /var/lib/shop/', { dataDir: '/var/lib/shop/' }],
  ['regions = EU,US', { regions: 'EU,US' }],
  ['listen = [::]:443', { listen: '[::]:443' }],
  ['origin != *', { origin: 'shop' }],
  ['home = C:\\shop', { home: 'C:\\shop' }],
  ['roles != ["a"]', { roles: ['b'] }],
  ['/data.free > 5', { '/data': { free: 6 } }],
  ['count(id) = 5', { 'count(id)': 5 }],
  ['logged in', { 'logged in': true }],
  ['$..dir = /srv/', { dir: '/srv/' }],
])('%s is accepted and holds, as in 0.2.0', async (assertion, document) => {
  expect(enteredMonitor.safeParse(monitor(assertion)).error).toBeUndefined();
  expect(await run(assertion, document)).toMatch(/^ok/);
});

test.each([
  ['id = 9007199254740993', 'ok'],
  ['id = 9007199254740992', 'critical'],
  ['id != 9007199254740992', 'ok'],
  ['id != 9007199254740993', 'critical'],
  ['id > 9007199254740992', 'ok'],
  ['id > 5', 'ok'],
  ['text <= 9007199254740992', 'critical'],
  ['list[?@ < -5] = -9007199254740993', 'ok'],
  ['list[?@ < -5] = -9007199254740992', 'critical'],
  ['up > 5', 'ok'],
  ['up < 5', 'critical'],
  ['down < 5', 'ok'],
  ['up = +Inf', 'ok'],
  ['nan >= 0', 'critical'],
  ['nan != NaN', 'critical'],
])('with extreme numbers, %s is %s', async (assertion, state) => {
  const body = `{"id":9007199254740993,"text":"9007199254740993","list":[-9007199254740993],
    "fraction":0.12345678901234567890,"up":"+Inf","down":"-Inf","nan":"NaN"}`;
  expect(enteredMonitor.safeParse(monitor(assertion)).error).toBeUndefined();
  expect((await run(assertion, body)).split(':')[0]).toBe(state);
});

test('a search through a response of nearly 1 MiB is within the limit', async () => {
  const items = Array.from({ length: 20_000 }, (_, id) => ({ id, state: { up: true }, tags: [1] }));
  expect(await run('$..[?@.id >= 0].state.up', { items })).toMatch(/^ok/);
});

test.each([
  ['True', true],
  ['True', 'True'],
  ['FALSE', false],
  ['None', null],
  ['None', 'None'],
  ['NULL', null],
])('%s equals %j', (written, value) => {
  const holds = (operator: string) => {
    const assertion = `a ${operator} ${written}`;
    expect(enteredMonitor.safeParse(monitor(assertion)).error).toBeUndefined();
    return jsonProblem(JSON.stringify({ a: value }), [parseJsonAssertion(assertion)]) === undefined;
  };
  expect([holds('='), holds('!=')]).toEqual([true, false]);
});

test.each(['ready, 3 workers (ok)', 'text/html; charset=utf-8', 'up and running'])(
  'the expected text %s needs no quotes, as in 0.2.0',
  (text) => {
    expect(enteredMonitor.safeParse(monitor(`a = ${text}`)).error).toBeUndefined();
    expect(
      jsonProblem(JSON.stringify({ a: text }), [parseJsonAssertion(`a = ${text}`)]),
    ).toBeUndefined();
  },
);
