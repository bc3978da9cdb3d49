import { expect, test } from 'vitest';
import { wrongLabels } from '@/agent/compliance/selinux/wrong-labels';

/** `PATH FOUND EXPECTED`, with the types that Debian 13's policy assigns. `-` is no type. */
const SYSTEM = `/ root_t root_t
  /etc etc_t etc_t
  /home home_root_t home_root_t
  /srv var_t var_t
  /var var_t var_t
  /var/www httpd_sys_content_t httpd_sys_content_t
  /data default_t -`;

async function judge(host, paths, areNew = false) {
  const rows = `${SYSTEM}\n${host}`.split('\n').map((line) => line.trim().split(' '));
  const labels = new Map(
    rows.map(([path, found, type]) => [path, { found, expected: type === '-' ? undefined : type }]),
  );
  const read = async (asked) => new Map([...labels].filter(([path]) => asked.includes(path)));
  const wrong = await wrongLabels(paths, read, areNew);
  return wrong.map(({ path, mayBeIntended }) => `${mayBeIntended ? 'keep' : 'correct'} ${path}`);
}

test.for([
  ['a file that a service created in /etc', '/etc/a etc_runtime_t etc_t'],
  ['a page that was moved from /tmp', '/var/www/a user_tmp_t httpd_sys_content_t'],
  ["a page that was moved from root's home", '/var/www/a admin_home_t httpd_sys_content_t'],
  ['a file that was written while SELinux was disabled', '/etc/a unlabeled_t etc_t'],
  ["a home with its parent's label", '/home/a home_root_t user_home_dir_t'],
])('%s is corrected', async ([, row]) => {
  const [path] = row.split(' ');
  expect(await judge(row, [path])).toEqual([`correct ${path}`]);
});

test('labels that were inherited through several directories are corrected, parents first', async () => {
  const host = `/home/a home_root_t user_home_dir_t
    /home/a/.ssh home_root_t ssh_home_t
    /home/a/.ssh/authorized_keys home_root_t ssh_home_t`;
  expect(await judge(host, ['/home/a/.ssh/authorized_keys', '/home/a/.ssh'])).toEqual([
    'correct /home/a/.ssh',
    'correct /home/a/.ssh/authorized_keys',
  ]);
});

test.for([
  ['a web root under /srv', '/srv/a httpd_sys_content_t var_t'],
  ['a writable directory in a web root', '/var/www/a httpd_sys_rw_content_t httpd_sys_content_t'],
  ['a home under /srv', '/srv/a user_home_dir_t var_t'],
  ['a file in that home', '/srv/a user_home_dir_t var_t\n/srv/a/.profile user_home_t var_t'],
  ['a file in a shared directory', '/srv/a public_content_t -\n/srv/a/b public_content_t var_t'],
])('%s that was labelled with chcon is kept', async ([, host]) => {
  const [path] = host.split('\n').at(-1).split(' ');
  expect(await judge(host, [path])).toEqual([`keep ${path}`]);
});

test('a new path is corrected whatever label the kernel gave it', async () => {
  const host = '/var/a initrc_var_log_t var_log_t';
  expect(await judge(host, ['/var/a'], true)).toEqual(['correct /var/a']);
  expect(await judge(host, ['/var/a'])).toEqual(['keep /var/a']);
});

test('a new file keeps the label that it inherits from a directory labelled with chcon', async () => {
  const host = '/srv/a httpd_sys_content_t var_t\n/srv/a/b httpd_sys_content_t var_t';
  expect(await judge(host, ['/srv/a/b'], true)).toEqual(['keep /srv/a/b']);
});

test('a path is not wrong if the policy has no type for it, or it has no label', async () => {
  expect(await judge('/data/a httpd_sys_content_t -', ['/data/a', '/mnt/nfs/a'])).toEqual([]);
});
