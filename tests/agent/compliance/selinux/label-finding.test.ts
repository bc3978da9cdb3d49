// @module-tag linux
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createMachineView } from '@/agent/compliance/inspection/machine-view';
import { fileContent } from '@/agent/compliance/rule-types/file-content';
import { fileLine } from '@/agent/compliance/rule-types/file-line';
import { inspectWithLabels, keyLabelFinding } from '@/agent/compliance/selinux/label-finding';

/** In the form that a Debian 13 guest with SELinux enforcing printed. */
const FILES = {
  '/sys/fs/selinux/enforce': '1',
  '/etc/selinux/config': 'SELINUX=enforcing\nSELINUXTYPE=default\n',
  '/etc/selinux/default/contexts/customizable_types': 'public_content_t\nswapfile_t\n',
  '/proc/self/mountinfo': `27 1 254:1 / / rw,relatime shared:1 - ext4 /dev/vda1 rw,seclabel,errors=remount-ro
61 27 0:45 / /mnt rw,relatime shared:90 - nfs4 192.0.2.1:/export rw,vers=4.2\n`,
};

function hostWith(path, found, assigned, files = FILES) {
  const root = mkdtempSync(join(tmpdir(), 'opsbro-labels-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries({ ...files, [path]: 'a\n' })) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const run = async (words) => {
    if (assigned instanceof Error) return { is: 'failed', reason: assigned.message };
    const own = words[0] === 'stat' ? `system_u:object_r:${found}:s0` : assigned;
    const paths = words.slice(words.indexOf('--') + 1);
    const lines = paths.map((each) => (each === path ? own : 'system_u:object_r:etc_t:s0'));
    return { is: 'ended', code: 0, stdout: `${lines.join('\n')}\n`, stderr: '' };
  };
  return createMachineView({ root, run });
}

const ETC = 'system_u:object_r:etc_t:s0';

function inspect(path, ...host) {
  const wanted = fileContent.parameters.parse({ file: path, content: 'a\n' });
  return inspectWithLabels(hostWith(path, ...host), (view) => fileContent.inspect(wanted, view));
}

test('an accidental label is drift with a change that sets only the label', async () => {
  expect(await inspect('/etc/a', 'etc_runtime_t', ETC)).toEqual({
    differences: [{ what: 'SELinux label of /etc/a', expected: 'etc_t', found: 'etc_runtime_t' }],
    changes: [{ is: 'rights', path: '/etc/a', rights: {}, label: 'etc_t' }],
  });
});

test('a chosen label is drift that blocks nothing, with the commands to keep or reset it', async () => {
  expect(await inspect('/etc/a b.conf', 'httpd_config_t', ETC)).toMatchObject({
    changes: [],
    isDeferred: true,
    remark: expect.stringContaining(
      String.raw`semanage fcontext -a -t httpd_config_t '/etc/a\x20b\.conf(/.*)?'; otherwise run restorecon '/etc/a b.conf'`,
    ),
  });
});

test.for([
  ['the label of the policy', '/etc/a', 'etc_t', ETC],
  ['a path that the policy excludes', '/etc/a', 'tmp_t', '<<none>>'],
  ['a path that the policy does not know', '/etc/a', 'etc_t', 'system_u:object_r:default_t:s0'],
  ['a customizable type', '/etc/a', 'public_content_t', ETC],
  ['a file system without labels', '/mnt/a', 'nfs_t', ETC],
])('%s is compliant', async ([, path, found, assigned]) => {
  expect(await inspect(path, found, assigned)).toEqual({ differences: [], changes: [] });
});

test('a rule is unknown if the labels cannot be read', async () => {
  const { doubt } = await inspect('/etc/a', 'etc_t', new Error('spawn matchpathcon ENOENT'));
  expect(doubt).toMatch(/^cannot verify the SELinux labels: matchpathcon failed: .*ENOENT/);
});

test('a host without SELinux starts no program', async () => {
  const found = await inspect('/etc/a', 'etc_t', new Error('started'), {});
  expect(found).toEqual({ differences: [], changes: [] });
});

test('a rule that only removes a line ignores the label', async () => {
  const wanted = fileLine.parameters.parse({ file: '/etc/a', line: 'b', present: false });
  const machine = hostWith('/etc/a', 'etc_runtime_t', ETC);
  const found = await inspectWithLabels(machine, (view) => fileLine.inspect(wanted, view));
  expect(found.differences).toEqual([]);
});

test('a key is unknown in a home directory that the policy does not know', async () => {
  const file = '/srv/ada/.ssh/authorized_keys';
  const machine = hostWith(file, 'var_t', 'system_u:object_r:var_t:s0');
  expect((await keyLabelFinding(file, machine)).doubt).toContain(
    String.raw`semanage fcontext -a -t ssh_home_t '/srv/ada/\.ssh(/.*)?' && restorecon -R /srv/ada/.ssh`,
  );
});
