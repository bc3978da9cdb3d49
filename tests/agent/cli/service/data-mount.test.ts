import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { requireDataMount, requireServiceData } from '@/agent/cli/service/data-mount';
import { resolveConfig, settings } from '@/agent/config/config';
import { recordedMachine } from './recorded-machine';

let root: string;
let data: string;
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'opsbro-mount-')));
  data = join(root, 'srv/opsbro');
  for (const path of ['run/systemd/system', 'srv'])
    mkdirSync(join(root, path), { recursive: true });
  write('proc/self/mounts', '/dev/sda1 / ext4 rw 0 0');
});
afterEach(() => rmSync(root, { recursive: true }));

function write(path: string, text = '') {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), `${text.replaceAll('@', root)}\n`);
}

const installService = (path = data) =>
  write('etc/systemd/system/opsbro-agent.service', `ExecStart=/opsbro agent start --data ${path}`);
const start = (yaml = {}) =>
  requireServiceData(
    recordedMachine(root),
    resolveConfig([settings.parse(yaml)], { dataDirectory: data, packsDirectory: root }),
  );
const startImage = () => start({ createMissingKey: true });
const enrol = () => requireDataMount(recordedMachine(root), data);

test.each([
  ['the directory', 'UUID=1 @/srv/opsbro ext4 defaults 0 2'],
  ['its parent', 'UUID=1\t@/srv\text4\tnofail\t0\t2'],
  ['a network share with a trailing slash', 'nas:/opsbro @/srv/opsbro/ nfs _netdev'],
  ['a bind mount', '/data/opsbro @/srv/opsbro none bind'],
  ['a link to its parent', 'UUID=1 @/link ext4 noauto,auto'],
])('no identity is created while fstab lists %s and it is not mounted', (_, line) => {
  symlinkSync(join(root, 'srv'), join(root, 'link'));
  write('etc/fstab', line);
  expect(start).toThrow('is not mounted');
  expect(startImage).toThrow('is not mounted');
  expect(enrol).toThrow('is not mounted');
  write('proc/self/mounts', 'a @/srv ext4 rw 0 0\nb @/srv/opsbro ext4 rw 0 0');
  expect(start).not.toThrow();
});

test.each([
  ['the root and swap', 'UUID=1 / ext4 defaults\nUUID=2 none swap sw'],
  ['a comment', '# UUID=1 @/srv ext4 defaults'],
  ['an optional mount', 'UUID=1 @/srv ext4 noauto'],
  ['a similar name', 'UUID=1 @/srv/ops ext4 defaults'],
])('%s in fstab does not prevent a first start', (_, line) => {
  write('etc/fstab', line);
  expect(start).not.toThrow();
});

test.each([
  ['is missing', () => undefined],
  ['is empty', () => mkdirSync(data)],
  ['is a new file system', () => write('srv/opsbro/lost+found/1')],
  ['has only a file of a package upgrade', () => write('srv/opsbro/previous-unit')],
  ['has only the log of a stopping agent', () => write('srv/opsbro/log/gossip.log')],
  ['has only the ticket of a reconnecting agent', () => write('srv/opsbro/identity/ticket')],
  ['is a dangling link', () => symlinkSync(join(root, 'mnt/opsbro'), data)],
])('a service whose data directory %s does not start, but can be enrolled', (_, prepare) => {
  installService();
  prepare();
  expect(start).toThrow('opsbro agent rekey');
  expect(start).toThrow('createMissingKey');
  expect(startImage).not.toThrow();
  expect(enrol).not.toThrow();
});

test('an agent starts with its key, whatever fstab lists', () => {
  installService();
  write('etc/fstab', 'UUID=1 @/srv ext4 defaults');
  write('srv/opsbro/identity/agent.key');
  expect(start).not.toThrow();
});

test('an agent with another data directory starts beside a service', () => {
  installService('/var/lib/opsbro');
  expect(start).not.toThrow();
});
