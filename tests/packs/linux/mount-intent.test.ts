import { expect, test, vi } from 'vitest';
import diskHealth from '@/packs/linux/collectors/disk_health';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

/** One ext4 file system, according to blkid and to stat -f. */
const [UUID, ID] = ['d0217938-2673-4d4e-931c-d24e868d17a5', '76ab3d43eb5afea0'];
const OTHER = '11111111-2673-4d4e-931c-d24e868d17a5';
const SPACE = { totalBytes: 100, freeBytes: 50, availableBytes: 50, files: 0, freeFiles: 0 };
const ROOT = '1 0 8:0 / / rw - ext4 /dev/sda rw\n';

/** @param disk what is mounted at /data, which the agent's sandbox shows as read-only */
function host(disk: object | undefined, source = '') {
  const { type = 'ext4', device = '/dev/sdb', mode = 'rw', id = '', uuid, label = '' } = disk ?? {};
  const table = (shown: string) =>
    ROOT + (disk ? `2 1 8:16 / /data ${shown} - ${type} ${device} rw` : '');
  const files = {
    '/proc/self/mountinfo': table('ro'),
    '/proc/1/mountinfo': table(mode),
    '/etc/fstab': `/dev/sda / ext4 defaults\n${source && `${source} /data auto ${mode}`}`,
    ...(type === 'btrfs' && { [`/sys/fs/btrfs/${id}/devices/sdb`]: '' }),
    '/run/udev/data/b8:16': uuid ? `E:ID_FS_UUID=${uuid}\nE:ID_FS_LABEL_ENC=${label}\n` : '',
  };
  const run = async () => ({ is: 'ended', code: 0, stdout: `${id}\n`, stderr: '' });
  return { ...hostWith(files, { spaces: { '/': SPACE, '/data': SPACE } }), run };
}

async function afterReboot(before, after) {
  const watched = watchedHost('linux', [diskHealth]);
  expect(await watched.see(before)).toEqual([]);
  watched.restart();
  return { ...watched, changes: await watched.see(after) };
}

const DIFFERENT = /^mounts warning: \/data has a different file system.*Forget/;
const WRONG = /^mounts critical: \/data has the wrong file system/;

test.each([
  [{ id: ID }, { id: 'abc' }, '', DIFFERENT],
  [{ id: ID }, { id: 'abc' }, '/dev/sdb', DIFFERENT],
  [{ id: ID }, { type: 'xfs', id: '0' }, '', DIFFERENT],
  [{ type: 'xfs', id: '1700000000' }, { type: 'xfs', id: '1800000000' }, '', DIFFERENT],
  [{ type: 'btrfs', id: UUID }, { type: 'btrfs', id: OTHER }, '', DIFFERENT],
  [{ type: 'btrfs', id: UUID }, { type: 'btrfs', id: OTHER }, `UUID=${UUID}`, WRONG],
  [{ type: 'xfs', uuid: UUID }, { type: 'xfs', uuid: OTHER }, '', DIFFERENT],
  [{ type: 'nfs4', device: 'nas:/a' }, { id: ID }, 'nas:/a', DIFFERENT],
  [{ id: ID }, { id: 'abc' }, `UUID="${UUID.toUpperCase()}"`, WRONG],
  [{ uuid: UUID }, { uuid: OTHER }, `/dev/disk/by-uuid/${UUID}`, WRONG],
  [{ uuid: UUID, label: 'a\\x20b' }, { uuid: OTHER, label: 'c' }, 'LABEL=a\\040b', WRONG],
  [{ id: ID }, { type: 'tmpfs', device: 'tmpfs' }, `UUID=${UUID}`, WRONG],
  [{ id: ID }, undefined, '', /^mounts warning: \/data is not mounted.*Forget/],
  [{ mode: 'ro' }, undefined, '/dev/sdb', /^mounts critical: \/data is not mounted$/],
])(
  '%j that becomes %j, with the source "%s", alerts until it returns',
  async (old, now, source, alert) => {
    const { changes, see, restart } = await afterReboot(host(old, source), host(now, source));
    expect(changes).toEqual([expect.stringMatching(alert)]);
    restart();
    expect(await see(host(now, source))).toEqual([]);
    restart();
    expect(await see(host(old, source))).toEqual(['mounts ok: /data is mounted']);
  },
);

test.each([
  ['a renamed device', host({ id: ID }), host({ id: ID, device: '/dev/sdc' })],
  ['a first identity', host({}), host({ id: ID })],
  ['the installation of udev', host({ id: ID }), host({ uuid: UUID })],
  ['a new UUID in fstab', host({ id: ID }), host({ uuid: OTHER }, `UUID=${OTHER}`)],
  ['a new device in fstab', host({ id: ID }), host({ id: 'a', device: '/dev/sdc' }, '/dev/sdc')],
  [
    'a rotated disk',
    host({ uuid: UUID, label: 'a' }, 'LABEL=a'),
    host({ uuid: OTHER, label: 'a' }, 'LABEL=a'),
  ],
  ['a removed line', host({ id: ID }, '/dev/sdb'), host(undefined)],
  ['an unmounted snapshot', host({ mode: 'ro' }), host(undefined)],
])('%s causes no alert', async (_, before, after) => {
  expect((await afterReboot(before, after)).changes).toEqual([]);
});

test('Forget accepts the new file system, which is then expected', async () => {
  const [old, replaced] = [host({ uuid: UUID }, '/dev/sdb'), host({ uuid: OTHER }, '/dev/sdb')];
  const { agent, see } = await afterReboot(old, replaced);
  expect(agent.runner.forget('/data')).toContain('linux.mounts');
  expect(await see(replaced, 6)).toEqual([expect.stringContaining('forgotten')]);
  expect(await see(old)).toEqual([expect.stringMatching(DIFFERENT)]);
});

test('an unreadable identity is unknown, and does not replace the learned one', async () => {
  const { agent, see } = await afterReboot(host({ id: ID }), host({}));
  // Unknown results do not count in an agent's first minute.
  await see(host({}));
  expect(agent.states('mounts')['/data']).toBe('unknown');
  expect(await see(host({ uuid: OTHER }))).toEqual([expect.stringMatching(DIFFERENT)]);
});

const TIMED_OUT = { is: 'failed', reason: 'timed out after 3 s' };

test.each([
  [{ id: ID }, TIMED_OUT, 1],
  [{ id: ID }, TIMED_OUT, 4],
  [{ id: ID }, { is: 'failed', reason: 'spawn EAGAIN' }, 2],
  [{ id: ID }, { is: 'ended', code: 1, stdout: '', stderr: 'Cannot allocate memory' }, 1],
  [{ type: 'xfs', id: '1700000000' }, TIMED_OUT, 3],
])(
  '%j is identified at the next run after stat ends with %j %i times',
  async (disk, exit, times) => {
    const { agent, see, restart } = watchedHost('linux', [diskHealth]);
    await see(host(disk));
    restart();
    await see({ ...host(disk), run: async () => exit }, times);
    await see(host(disk), 1);
    expect(agent.data.disk_health.mounted).toContainEqual(
      expect.objectContaining({ name: '/data', identity: expect.any(String) }),
    );
    expect(agent.states('mounts')['/data']).toBe('ok');
  },
);

test('a stat that keeps failing runs only every five minutes', async () => {
  const { see } = watchedHost('linux', [diskHealth]);
  const run = vi.fn(async () => TIMED_OUT);
  await see({ ...host({}), run }, 10);
  run.mockClear();
  await see({ ...host({}), run }, 20);
  expect(run.mock.calls.filter(([words]) => words[0] === 'stat')).toHaveLength(2);
});

test('a disk that is known only by its type says so', async () => {
  const disk = host({ type: 'exfat' }, '/dev/sdb');
  const { see } = await afterReboot(disk, host(undefined, '/dev/sdb'));
  expect(await see(disk)).toContainEqual(
    expect.stringContaining('unknown whether this is the same'),
  );
});
