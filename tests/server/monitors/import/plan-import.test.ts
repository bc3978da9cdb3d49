import { expect, test } from 'vitest';
import { planImport } from '@/server/monitors/import/plan-import';

const SHOP = { type: 'http', title: 'Shop', target: 'https://shop.example/', tags: ['a', 'b'] };

test.each([
  ['https://shop.example/ name=Shop tags=a,b', SHOP],
  ['# sites\n\n  shop.example/  title="Shop" tags="a, b"\r\n', SHOP],
  ['name,url,tags\nShop,https://shop.example/,"a,b"', SHOP],
  ['\uFEFF"Name";"URL";"Tags"\r\nShop;https://shop.example/;a,b\r\n;;\r\n', SHOP],
  ['Name\tURL\tInterval\tTags\nShop\thttps://shop.example/\t\ta, b', SHOP],
  ['sep=;\r\nname;url;tags\r\nShop;https://shop.example/;a,b', SHOP],
  ['"sep=,"\nname,url,tags\nShop,https://shop.example/,"a,b"', SHOP],
  ['# sites\nname, url, tags\n# old\nShop, https://shop.example/, "a,b"', SHOP],
  [
    'url\nhttps://shop.example/?a=1#b',
    { title: 'shop.example', target: 'https://shop.example/?a=1#b' },
  ],
  ['db.example:5432', { type: 'tcp' }],
  ['[2001:db8::1]:22 contains=SSH', { type: 'tcp', contains: 'SSH' }],
  ['192.0.2.1', { type: 'ping' }],
  ['2001:db8::1', { type: 'ping' }],
  ['TLS mail.example:993 trust=any', { type: 'tls', verify: false }],
  ['dns shop.example type=mx', { type: 'dns', record: 'MX' }],
  ['type,host,record\nDNS,shop.example,mx', { type: 'dns', record: 'MX' }],
  ['heartbeat name=Backup schedule="30 3 * * *"', { schedule: '30 3 * * *' }],
  [
    'https://a.example follow=3 header="A: 1" header="B: 2" json=a=1 body={"a":1}',
    { max_redirects: 3, headers: ['A: 1', 'B: 2'], json: ['a=1'], body: '{"a":1}' },
  ],
])('%j is one monitor', (text, definition) => {
  expect(planImport(text, [])).toMatchObject([{ outcome: 'add', definition }]);
});

test.each([
  ['a.example\n\nftp://b.example', 3, /expected a URL/],
  ['https//b.example', 1, /expected a URL/],
  ['gateway', 1, /such as ping gateway/],
  ['a.example b.example', 1, /expected one target/],
  ['https://a.example/x,https://b.example', 1, /header row/],
  ['Shop,https://a.example', 1, /header row/],
  ['https://a.example,Shop', 1, /header row/],
  ['https://a.example/;Shop', 1, /header row/],
  ['https://a.example/x,', 1, /header row/],
  ['"Shop","https://a.example"', 1, /header row/],
  ['url\nhttps://a.example,Shop', 2, /header row/],
  ['a.example intervall=5s', 1, /has no intervall/],
  ['a.example interval=5s interval=6s', 1, /duplicate option/],
  ['a.example bearer=hush', 1, /reference to a secret/],
  [`a.example bearer=\${TOKEN}`, 1, /cannot set secrets/],
  [`https://a.example/?key=\${KEY}`, 1, /not replaced in a URL/],
  ['https://me:hush@a.example', 1, /credentials/],
  ['a.example\na.example contains=ok', 2, /contains differs from the monitor a-example/],
  ['name,url\nA,a.example,extra', 2, /expected 2 columns/],
  ['Our sites\n\nname,url\nA,a.example', 1, /above line 3/],
  ['name,url,owner\nA,a.example,ops', 2, /has no owner/],
  ['url,json\na.example,"a=1\nb=2"\nb.example,c<', 4, /expected an assertion/],
  ['name,url\nA,a.example\n"B,b.example\nC,c.example', 3, /quotes/],
])('%j has an error on line %i', (text, line, error) => {
  const errors = planImport(text, []).filter(({ outcome }) => outcome === 'error');
  expect(errors).toMatchObject([{ line, error: expect.stringMatching(error) }]);
  expect(JSON.stringify(errors)).not.toContain('hush');
});

test('similar targets get distinct names, and a second import adds nothing', () => {
  const text = 'http://a.example\nhttps://a.example\nping a.example';
  const first = planImport(text, []);
  expect(first.map(({ name }) => name)).toEqual(['a-example', 'a-example-2', 'a-example-3']);
  expect(planImport(text, first).map(({ outcome }) => outcome)).toEqual([
    'exists',
    'exists',
    'exists',
  ]);
});

test.each([
  'https://a.example/tiles/48.85,2.35,12/map.png',
  'https://a.example/app;jsessionid=1',
  'https://a.example/;jsessionid=1',
  'https://a.example/w_1,h_2/https://b.example/x.png',
  'https://a.example/@48.8,2.3,12z?a=1;b=2',
  'https://a.example/?urls=https://b.example,https://c.example',
  'https://a.example/?filter={"state":"up"}',
  'https://a.example/?q=up{job="node"}',
  "https://a.example/Items('a,b')?$top=1",
  'https://a.example/#/a,b',
  'https://[2001:db8::1]:8443/a,b',
  'https://bücher.example/größe,neu',
  'HTTP://A.EXAMPLE./a|b?c[]=1',
])('%s is imported unchanged in every format', (target) => {
  const cell = `"${target.replaceAll('"', '""')}"`;
  const formats = [
    target,
    `http ${target} name=A`,
    `url\n${target}`,
    `name,url\nA,${cell}`,
    `name\turl\nA\t${target}`,
  ];
  for (const text of formats)
    expect(planImport(text, [])).toMatchObject([{ outcome: 'add', definition: { target } }]);
});

test.each([
  ['"https://a.example/x,"', { target: 'https://a.example/x,' }],
  ["'https://a.example/?a=1&b=2'", { target: 'https://a.example/?a=1&b=2' }],
  ['a.example/?to=https://b.example', { target: 'https://a.example/?to=https://b.example' }],
  ['bücher.example:5432', { type: 'tcp', target: 'xn--bcher-kva.example:5432' }],
  ['[2001:db8::1]', { type: 'ping', target: '2001:db8::1' }],
  ['::ffff:192.0.2.1', { type: 'ping' }],
])('%s is one target', (text, definition) => {
  expect(planImport(text, [])).toMatchObject([{ outcome: 'add', definition }]);
});

test('a doubtful line is added with its warning', () => {
  expect(planImport('https://a.example/ json=regions=EU,US', [])).toMatchObject([
    { outcome: 'add', notes: [expect.stringContaining('straight quotes')] },
  ]);
});

test('a heartbeat reads only signals, unless its line says otherwise', () => {
  const text =
    'heartbeat name=A period=1d\nheartbeat name=B period=1d read_output=guess failure_pattern="disk full"';
  expect(planImport(text, []).map(({ definition }) => definition)).toMatchObject([
    { read_output: 'signals' },
    { read_output: 'guess', failure_pattern: 'disk full' },
  ]);
});
