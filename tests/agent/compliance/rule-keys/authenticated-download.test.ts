// @module-tag linux
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { checksumOf } from '@/agent/compliance/inspection/formats/checksum-file';
import { getUrl } from '@/agent/compliance/rule-types/get-url';
import { withSecrets } from '@/agent/packs/node-parameters';
import { previewRules } from '@/agent/preview/preview-rules';
import { secretDownloadsOf } from '@/common/node/secret-downloads';
import { secretFilesOf } from '@/common/packs/parameters/secret-files';
import { rulePack } from '../compliance-rig';
import { runRule } from '../enforce-rules';
import { SiteRig } from '../pass/site-rig';

let rig: SiteRig;
beforeEach(async () => {
  rig = new SiteRig();
  await rig.clock.advance(61_000);
});
afterEach(() => rig.stop());

const TOKEN = 'zq7$&token';
const REFERENCE = '{{ parameters.key }}';
const DEFINED = {
  name: 'key',
  definition: { type: 'string', secret: true },
  value: '',
  level: 'global',
  place: '',
  hides: [],
};
const hashOf = (text: string, algorithm = 'sha256') =>
  createHash(algorithm).update(text).digest('hex');

/** A page is a body, a status, or a URL to redirect to. */
async function serve(pages: Record<string, string | number | URL>) {
  const requests: string[] = [];
  const server = createServer(({ url = '', headers }, response) => {
    requests.push([url, headers.authorization, headers['x-key']].filter(Boolean).join(' '));
    const page = pages[url] ?? 404;
    if (page instanceof URL) response.writeHead(302, { location: page.href }).end();
    else if (typeof page === 'number') response.writeHead(page).end();
    else response.end(page);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return { origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests, pages };
}

const textsOf = (wanted: object) =>
  new Map([
    ['compliance/site.yaml', JSON.stringify({ summary: 'x', rules: [{ 'get-url': wanted }] })],
  ]);

/** Binds the secret as the server does when it is entered for the rule `entered`. */
async function download(wanted: object, entered = wanted) {
  const files = secretDownloadsOf('key', textsOf(entered), () => undefined);
  const destinations = [{ values: {}, references: {}, files, isFilesOnly: true }];
  const parameters = withSecrets(
    [DEFINED],
    [{ pack: 'test', name: 'key', scope: 'global', destinations, value: TOKEN, problem: '' }],
  );
  rig.deploy({ rules: { site: [{ 'get-url': wanted }] }, parameters });
  const plan = await rig.open.compliance.plan();
  return { ...(await rig.run('site'))[0], plan };
}

test('credentials reach only their origin, and are stored and shown nowhere', async () => {
  const own = await serve({ '/sums': `${hashOf('tool')}  tool\n` });
  const other = await serve({ '/next': new URL('/back', own.origin) });
  Object.assign(own.pages, {
    '/tool': new URL('/moved', own.origin),
    '/moved': new URL('/next', other.origin),
    '/back': 'tool',
  });
  const wanted = {
    ...{ url: `${own.origin}/tool`, checksum_url: `${own.origin}/sums`, file: '/etc/tool' },
    ...{ username: 'ci', password: REFERENCE, headers: { 'X-Key': `k=${REFERENCE}` } },
  };
  const result = await download(wanted);
  expect([result.state, rig.machine.text('/etc/tool'), rig.machine.mode('/etc/tool')]).toEqual([
    'fixed',
    'tool',
    0o644,
  ]);
  const basic = btoa(`ci:${TOKEN}`);
  expect(own.requests).toEqual([
    ...['/sums', '/tool', '/moved'].map((path) => `${path} Basic ${basic} k=${TOKEN}`),
    '/back',
  ]);
  expect(other.requests).toEqual(['/next']);
  const stored = execFileSync('find', [
    rig.machine.at('/data'),
    '-type',
    'f',
    '-exec',
    'cat',
    '{}',
    '+',
  ]);
  expect(JSON.stringify([result, rig.told, rig.log]) + stored).not.toMatch(
    new RegExp(`zq7|${basic}`),
  );
  expect(secretFilesOf('key', textsOf(wanted), () => undefined)).toEqual([]);
});

test('a secret follows a new path, but not another origin, and never enters a URL or a path', async () => {
  const [own, other] = [
    await serve({ '/v2': 'tool' }),
    await serve({ '/v2': 'tool', '/sum': hashOf('tool') }),
  ];
  const entered = {
    url: `${own.origin}/v1`,
    file: '/etc/tool',
    checksum_url: `${other.origin}/sum`,
    headers: { 'X-Key': REFERENCE },
  };
  for (const [change, reason] of [
    [{ url: `${other.origin}/v2` }, `was not entered for downloads from ${other.origin}`],
    [{ url: `${own.origin}/v2?${REFERENCE}` }, 'can only be inserted unchanged'],
    [{ file: `/etc/${REFERENCE}` }, 'can only be inserted unchanged'],
  ] as const)
    expect((await download({ ...entered, ...change }, entered)).reason).toContain(reason);
  expect((await download({ ...entered, url: `${own.origin}/v2` }, entered)).state).toBe('fixed');
  expect([own.requests, other.requests]).toEqual([[`/v2 ${TOKEN}`], ['/sum']]);
});

test("a deployed audit cannot send the host's own secret", async () => {
  const { origin, requests } = await serve({});
  const wanted = {
    url: `${origin}/tool`,
    checksum_url: `${origin}/sum`,
    file: '/etc/tool',
    headers: { 'X-Key': REFERENCE },
  };
  rig.deploy({
    rules: { site: [{ 'get-url': wanted }] },
    parameters: [{ ...DEFINED, value: TOKEN, level: 'local' }],
  });
  rig.pack.files.compliance = rig.pack.files.compliance.map((file) => ({
    ...file,
    level: 'global',
  }));
  rig.loadPack();
  expect([(await rig.run('site'))[0].reason, requests]).toEqual([
    expect.stringContaining('only a local rule'),
    [],
  ]);
});

test('the published checksum detects drift, and its absence changes nothing', async () => {
  const { origin, pages } = await serve({ '/tool': 'tool', '/sum': hashOf('tool', 'sha512') });
  const rule = {
    'get-url': { url: `${origin}/tool`, checksum_url: `${origin}/sum`, file: '/etc/a' },
  };
  for (const [page, state, text] of [
    [503, 'unknown', 'old'],
    [404, 'error', 'old'],
    ['<html>', 'error', 'old'],
    [hashOf('other'), 'error', 'old'],
    [hashOf('tool', 'sha512'), 'fixed', 'tool'],
  ] as const) {
    rig.load({});
    await rig.clock.advance(61_000);
    pages['/sum'] = page;
    expect([(await runRule(rig, rule)).state, rig.machine.text('/etc/a')]).toEqual([state, text]);
  }
});

test('a preview requests no checksum that is not deployed', async () => {
  const { origin, requests } = await serve({});
  const rules = ['/etc/new', '/etc/a'].map((file) => ({
    name: file,
    'get-url': { url: `${origin}/tool`, checksum_url: `${origin}/sum`, file },
  }));
  const draft = rulePack({ site: JSON.stringify({ summary: 'x', mode: 'enforce', rules }) });
  const { passes } = rig.open;
  const deps = {
    passes,
    nodes: { members: () => [], nodeId: '' },
    evaluator: passes.deps.evaluator,
  };
  expect(await previewRules([], [draft], new Set(['test']), deps)).toMatchObject([
    { after: 'drifted', changes: [{ text: `download /etc/new from ${origin}/tool` }] },
    { after: 'unknown', reason: expect.stringContaining('deployed') },
  ]);
  expect(requests).toEqual([]);
});

test.each([
  { url: 'http://example.org/a', sha256: hashOf(''), headers: { A: 'b' } },
  { url: 'http://127.0.0.1.example.org/a', sha256: hashOf(''), username: 'a', password: 'b' },
  { checksum_url: 'http://example.org/sum' },
  { checksum_url: 'https://example.org/sum', sha256: hashOf('') },
  { username: 'a' },
  { headers: { Host: 'b' } },
  { headers: { A: 'b\r\nC: d' } },
])('%j is rejected', (more) => {
  expect(
    getUrl.parameters.safeParse({ url: 'https://example.org/a', file: '/a', ...more }).success,
  ).toBe(false);
});

test.each(
  [
    'sha256sum',
    'sha256sum --binary',
    'sha256sum --tag',
    'sha512sum --tag',
    'md5sum',
    'shasum --tag',
    'openssl dgst -sha256',
    'openssl dgst -sha256 -r',
  ].filter((command) => spawnSync(command.split(' ')[0], ['--version']).error === undefined),
)('the output of %s is read', (command) => {
  const names = ['./my tool (1).tgz', 'my tool (1).tgz.sig', 'x64/a', 'arm/a'];
  for (const name of names) rig.machine.put(`/dist/${name}`, name);
  const [program, ...options] = command.split(' ');
  const text = execFileSync(program, [...options, ...names], {
    cwd: rig.machine.at('/dist'),
    encoding: 'utf8',
  });
  const algorithm = /sha256|sha512|md5/.exec(command)?.[0] ?? 'sha1';
  expect(checksumOf(text.replaceAll('\n', '\r\n'), '/v1/my tool (1).tgz')).toEqual({
    algorithm,
    digits: hashOf(names[0], algorithm),
  });
  expect(checksumOf(text, '/v1/arm/a')).toMatchObject({ digits: hashOf('arm/a', algorithm) });
  expect(checksumOf(text, '/v1/a')).toContain('several');
  expect(checksumOf(text, '/v1/b')).toContain('it has no');
});
