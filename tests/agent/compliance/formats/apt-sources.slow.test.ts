import { describe, expect, test } from 'vitest';
import { RejectedConfiguration } from '@/agent/compliance/definitions/define-rule-type';
import { repository } from '@/agent/compliance/rule-types/repository';
import { canCompareWith, isolatedHost, testMachine } from './differential';

const key = '-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nmQINBF\n-----END PGP PUBLIC KEY BLOCK-----\n';
const wanted = { name: 'site', url: 'https://packages.example.org/apt', key };
const PARTS = '/etc/apt/sources.list.d';
const SIGNED = `deb [signed-by=/etc/vendor.asc] ${wanted.url} stable main\n`;
const STANZA = `Types: deb\nURIs: ${wanted.url}/\nSuites: stable\nComponents: main\nSigned-By: /etc/vendor.asc\n`;

async function aptHost() {
  const machine = testMachine();
  machine.put('/usr/bin/apt-get', '');
  machine.put(`${PARTS}/other.list`, 'deb http://other.example.org stable main\n');
  const host = await isolatedHost(machine);
  return { ...host, machine, sources: () => host.sh('apt-get update --print-uris') };
}

describe.runIf(canCompareWith('/usr/bin/apt-get'))('repositories and the real apt', () => {
  test.each([
    [`${PARTS}/vendor.list`, SIGNED],
    [`${PARTS}/site.list`, SIGNED.replace('https://', 'http://me:hunter2@')],
    [`${PARTS}/vendor.list`, SIGNED.replace('main', 'contrib')],
    [`${PARTS}/vendor.sources`, STANZA],
    ['/etc/apt/sources.list', SIGNED],
  ])('a conflict with %s is reported, and apt keeps working: %j', async (path, text) => {
    const host = await aptHost();
    host.machine.put(path, text);
    const finding = await host.remediate(repository, wanted);
    expect(finding).toMatchObject({
      changes: [],
      differences: [{ found: `other options in ${path}` }],
    });
    expect(JSON.stringify(finding)).not.toContain('hunter2');
    expect(await host.sources()).toContain('packages.example.org');
  });

  test.each([
    [`${PARTS}/a.list`, `deb ${wanted.url} stable main\n`],
    [`${PARTS}/vendor.list`, `# ${SIGNED}`],
    [`${PARTS}/vendor.list.save`, SIGNED],
    [`${PARTS}/vendor.sources`, `${STANZA}Enabled: no\n`],
    [`${PARTS}/site.sources`, `${STANZA}Enabled: no\n`],
  ])('the repository is added despite %s: %j', async (path, text) => {
    const host = await aptHost();
    host.machine.put(path, text);
    expect((await host.inspect(repository, wanted)).differences).not.toEqual([]);
    expect((await host.remediate(repository, wanted)).differences).toEqual([]);
    expect(await host.sources()).toContain('packages.example.org');
  });

  test.each([{ suite: './' }, { url: 'file:///srv/a%20b/$(ARCH)', components: 'main  contrib' }])(
    'a repository with %j is compliant',
    async (more) => {
      const host = await aptHost();
      expect((await host.remediate(repository, { ...wanted, ...more })).differences).toEqual([]);
    },
  );

  test("the rule's file is removed if a later entry makes it break apt", async () => {
    const host = await aptHost();
    await host.remediate(repository, wanted);
    host.machine.put(`${PARTS}/vendor.list`, SIGNED);
    await expect(host.sources()).rejects.toThrow('Conflicting');
    expect((await host.remediate(repository, wanted)).remark).toContain('vendor.list');
    expect(await host.sources()).toContain('packages.example.org');
  });

  test('a rule is not compliant while apt ignores its file or rejects another', async () => {
    const host = await aptHost();
    await host.remediate(repository, wanted);
    host.machine.put('/etc/apt/apt.conf.d/parts', 'Dir::Etc::sourceparts "/dev/null";\n');
    expect((await host.inspect(repository, wanted)).differences).toMatchObject([
      { found: 'ignored by apt' },
    ]);
    host.machine.put('/etc/apt/sources.list', 'deb nonsense\n');
    await expect(host.inspect(repository, wanted)).rejects.toThrow(RejectedConfiguration);
  });
});
