// @module-tag linux
import { createHash } from 'node:crypto';
import { chmodSync, linkSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { withSecrets } from '@/agent/packs/node-parameters';
import { previewPacks } from '@/agent/preview/preview-packs';
import { secretDownloadsOf } from '@/common/node/secret-downloads';
import { ruleFile } from './compliance-rig';
import { SiteRig } from './pass/site-rig';

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
  chmodSync(rig.machine.at('/etc'), 0o755);
});
afterEach(() => rig.stop());

const SECRET = 'zq7-long-enough-to-be-searched';
const KEY = {
  ...{ name: 'key', definition: { type: 'string', secret: true }, value: SECRET },
  ...{ level: 'local', place: '', hides: [] },
};
const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');
const content = (file: string, text = 'a\n') => ({ 'file-content': { file, content: text } });
const refusal = (what: string) => ({
  after: 'unknown',
  reason: expect.stringContaining(`may not ${what}`),
  changes: [],
});

interface Around {
  readonly deployed?: object[];
  readonly parameters?: object[];
  readonly draftedParameters?: object[];
  readonly isRestricted?: boolean;
}

function preview(drafted: object[], around: Around = {}) {
  const { deployed = [], parameters = [], isRestricted = true } = around;
  const tree = (rules: object[], own: object[]) => {
    const text = JSON.stringify({ summary: 'x', mode: 'enforce', rules });
    const compliance = rules.length === 0 ? [] : [ruleFile('site', text)];
    const files = { compliance, generators: [], checks: [], detectors: [] };
    return { packs: [{ name: 'test', parameters: own, templates: [], files }] };
  };
  const { passes } = rig.open;
  return previewPacks(
    [{ path: 'test/compliance/site.yaml', text: '' }],
    { tree: tree(drafted, around.draftedParameters ?? parameters), faults: [] },
    {
      ...{ passes, isRestricted, evaluator: passes.deps.evaluator, groups: new Set() },
      present: tree(deployed, parameters),
      nodes: { members: () => [], nodeId: '' },
    },
  );
}

test('no preview shows the value of a secret that its draft declares public', async () => {
  const rules = [content('/etc/new', '{{parameters.key}}')];
  const previewWith = (value: string) => {
    const draftedParameters = [{ ...KEY, definition: { type: 'string' }, value }];
    return preview(rules, { parameters: [KEY], draftedParameters, isRestricted: false });
  };
  expect(await previewWith(SECRET)).toEqual({
    ...{ faults: [], checks: [], rules: [] },
    unknown: [expect.stringContaining('removes "secret: true" from test.key')],
  });
  expect((await previewWith('public')).rules).toHaveLength(1);
});

describe('a restricted preview', () => {
  const file = '/etc/private';
  const url = 'https://example.org/a';

  test.each([
    content(file),
    { 'file-line': { file, line: 'a', match: '^a' } },
    { 'file-line': { file, line: 'a', present: false } },
    { 'file-block': { file, block: 'a', start: '# begin', end: '# end' } },
    { 'file-content': { file: '/etc/guess', source: file } },
    { 'file-content': { file, source: '/etc/guess' } },
    { 'get-url': { file, url, sha256: hashOf('a\n') } },
  ])('of %j is the same for any content of a private file', async (rule) => {
    rig.machine.put('/etc/guess', 'a\n', 0o644);
    const results = async (isRestricted: boolean): Promise<Set<string>> => {
      const found = new Set<string>();
      for (const text of ['a\n', 'b\n', '# begin\na\n# end\n']) {
        rig.machine.put(file, text, 0o600);
        found.add(JSON.stringify((await preview([rule], { isRestricted })).rules));
      }
      return found;
    };
    expect([...(await results(true))].map((each) => JSON.parse(each))).toMatchObject([
      [refusal(`read ${file}`)],
    ]);
    expect((await results(false)).size).toBeGreaterThan(1);
  });

  test('shows the difference of a public file, and a new file', async () => {
    rig.machine.put('/etc/public', 'old\n', 0o644);
    expect((await preview([content('/etc/public'), content('/etc/new')])).rules).toMatchObject([
      { after: 'drifted', changes: [{ diff: expect.stringContaining('-old') }] },
      { after: 'drifted', changes: [{ text: 'write /etc/new' }] },
    ]);
  });

  test('gives its reason after an earlier change of the same rule file', async () => {
    rig.machine.put(file, 'a\n', 0o640);
    expect((await preview([content('/etc/new'), content(file)])).rules[1]).toMatchObject(
      refusal(`read ${file}`),
    );
  });

  test('refuses a world-readable file that is private to deployed checks, or in a closed directory', async () => {
    rig.deploy({ rules: { other: [content('/etc/a')] }, parameters: [KEY] });
    rig.machine.put('/etc/closed/file', 'a\n', 0o644);
    chmodSync(rig.machine.at('/etc/closed'), 0o700);
    rig.machine.put('/etc/backup', `key=${SECRET}\n`, 0o644);
    rig.machine.put('/owner/agent.yaml', 'a\n', 0o644);
    chmodSync(rig.machine.at('/owner'), 0o755);
    linkSync(rig.machine.at('/owner/agent.yaml'), rig.machine.at('/etc/linked'));
    for (const path of ['/etc/closed/file', '/etc/backup', '/owner/agent.yaml', '/etc/linked'])
      expect((await preview([content(path)])).rules).toMatchObject([refusal(`read ${path}`)]);
  });

  test('refuses a private file behind a symlink, and the names in a private directory', async () => {
    rig.machine.put('/srv/closed/name', 'a\n', 0o600);
    chmodSync(rig.machine.at('/srv'), 0o755);
    chmodSync(rig.machine.at('/srv/closed'), 0o711);
    symlinkSync('/srv/closed/name', rig.machine.at('/etc/link'));
    const rules = [
      { 'file-content': { file: '/etc/copy', source: '/etc/link' } },
      { directory: { directory: '/srv/closed', keep_newest: 1 } },
    ];
    expect((await preview(rules)).rules).toMatchObject([
      refusal('read /srv/closed/name'),
      refusal('read /srv/closed,'),
    ]);
  });

  test('cannot test a secret through a contradiction', async () => {
    const guessing = (guess: string, isRestricted: boolean) => {
      const rules = ['{{parameters.key}}', guess].map((text) => ({
        'file-content': { file: '/etc/new', content: text, permissions: '600' },
      }));
      return preview(rules, { parameters: [KEY], isRestricted });
    };
    const right = await guessing(SECRET, true);
    expect(right).toEqual(await guessing('wrong', true));
    expect(right.rules[0]).toMatchObject(refusal('use a secret'));
  });

  test('does not run a deployed probe, whose output a draft could test', async () => {
    const probe = ['touch', rig.machine.at('/probed')];
    const rule = (output: string) => ({ command: { run: 'true', probe, probe_output: output } });
    expect((await preview([rule('b')], { deployed: [rule('a')] })).rules).toMatchObject([
      refusal('run a probe'),
    ]);
    expect(rig.machine.text('/probed')).toBeUndefined();
  });

  test('does not ask a program that reads private files', async () => {
    rig.machine.put(
      '/usr/local/sbin/modprobe',
      `#!/bin/sh\necho >${rig.machine.at('/asked')}\n`,
      0o755,
    );
    rig.machine.put('/proc/modules', '', 0o644);
    const rules = [{ 'kernel-module': { module: 'dccp', loaded: false } }];
    expect((await preview(rules)).rules).toMatchObject([refusal('run a program')]);
    expect(rig.machine.text('/asked')).toBeUndefined();
    await preview(rules, { isRestricted: false });
    expect(rig.machine.text('/asked')).toBeDefined();
  });

  test('does not reveal a secret of the host to a draft that declares it public', async () => {
    const draftedParameters = [{ ...KEY, definition: { type: 'string' } }];
    const rules = [content('/etc/new', '{{parameters.key}}')];
    expect(await preview(rules, { parameters: [KEY], draftedParameters })).toEqual({
      ...{ faults: [], checks: [], rules: [] },
      unknown: [expect.stringContaining('may not redefine the secret test.key')],
    });
  });

  test('lists a rule that it cannot inspect if, and only if, the draft changes it', async () => {
    rig.machine.put(file, 'a\n', 0o600);
    const version = (value: string) => [
      KEY,
      { ...KEY, name: 'version', definition: { type: 'string' }, value },
    ];
    const deployed = [
      content(file, '{{parameters.version}}'),
      content('/etc/key', '{{parameters.version}} {{parameters.key}}'),
    ];
    const around = { deployed, parameters: version('1') };
    const unknown = { before: 'unknown', after: 'unknown' };
    expect((await preview(deployed, around)).rules).toEqual([]);
    expect(
      (await preview(deployed, { ...around, draftedParameters: version('2') })).rules,
    ).toMatchObject([unknown, unknown]);
    const edited = [content(file), content('/etc/key', '{{parameters.key}}')];
    expect((await preview(edited, around)).rules).toMatchObject([unknown, unknown]);
  });

  test('says that it has not checked for an SSH lockout', async () => {
    expect((await preview([content('/etc/nologin')])).unknown).toEqual([
      expect.stringContaining('administrators can still log in'),
    ]);
  });
});

describe.each([true, false])('a preview with isRestricted %s', (isRestricted) => {
  test('runs no new probe, even if the allowlist names it', async () => {
    const probe = ['touch', rig.machine.at('/probed')];
    const exec = ['*', probe.join(' ')];
    rig.machine.put('/owner/allowlist.yaml', JSON.stringify({ enforce: ['*'], exec }));
    const { rules } = await preview([{ command: { run: 'true', probe } }], { isRestricted });
    expect(rules).toMatchObject([{ after: 'unknown' }]);
    expect(rig.machine.text('/probed')).toBeUndefined();
  });

  test('sends no request and no secret to a URL that is not deployed', async () => {
    const requests: string[] = [];
    const server = createServer(({ url = '' }, response) => {
      requests.push(url);
      response.end(hashOf('tool'));
    });
    server.on('clientError', (_, socket) => {
      requests.push('TLS');
      socket.destroy();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const headers = { 'X-Key': '{{parameters.key}}' };
    const download = (more: object) => ({
      'get-url': { file: '/etc/a', url: `${origin}/tool`, headers, ...more },
    });
    const deployed = [download({ checksum_url: `${origin}/sum` })];
    const texts = new Map([
      ['compliance/site.yaml', JSON.stringify({ summary: 'x', rules: deployed })],
    ]);
    const files = secretDownloadsOf('key', texts, () => undefined);
    const destinations = [{ values: {}, references: {}, files, isFilesOnly: true }];
    const parameters = withSecrets(
      [{ ...KEY, value: '', level: 'global' }],
      [{ pack: 'test', name: 'key', scope: 'global', destinations, value: SECRET, problem: '' }],
    );
    rig.deploy({ rules: { site: { mode: 'audit', rules: deployed } }, parameters });
    expect(await rig.run('site')).toMatchObject([{ state: 'drifted' }]);
    expect(requests.splice(0)).toEqual(['/sum']);
    rig.machine.put('/site/.git/HEAD', 'ref: refs/heads/main');
    const git = `${origin.replace('http', 'https')}/git`;
    const drafts = [
      download({ checksum_url: `${origin}/other` }),
      download({ checksum_url: `${origin}/other`, file: '/etc/new', headers: undefined }),
      download({ sha256: hashOf('other') }),
      { 'git-checkout': { url: git, directory: '/site', branch: 'main' } },
      { 'git-checkout': { url: git, directory: '/new', tag: 'v1' } },
    ];
    for (const rule of drafts) {
      const { rules } = await preview([rule], { deployed, parameters, isRestricted });
      expect(rules[0]?.after).toMatch(/unknown|drifted/);
      expect(JSON.stringify(rules)).not.toContain(SECRET);
    }
    expect(requests).toEqual([]);
  });

  test.each([{}, { permissions: '640' }, { permissions: '644' }, { file: '/etc/a' }])(
    'shows neither the content nor the hash of a private source, with %j',
    async (more) => {
      rig.machine.put('/etc/private', 'private-marker\n', 0o600);
      const rule = { 'file-content': { file: '/etc/copy', source: '/etc/private', ...more } };
      const shown = JSON.stringify(await preview([rule], { isRestricted }));
      expect(shown).toContain('/etc/private');
      expect(shown).not.toContain('private-marker');
      expect(shown).not.toContain(hashOf('private-marker\n').slice(0, 8));
    },
  );
});
