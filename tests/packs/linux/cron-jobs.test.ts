import { expect, test } from 'vitest';
import cronJobs from '@/packs/linux/collectors/cron_jobs';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';

async function missing(files: Record<string, string>): Promise<string> {
  const base = {
    ...{ '/usr/sbin/cron': '', '/usr/bin/test': '', '/usr/bin/python3': '', '/usr/bin/flock': '' },
    '/etc/passwd': 'ada:x:1000:1000::/home/ada:/bin/sh\n',
    '/proc/self/mountinfo': '2 1 0:40 / /nas rw - nfs4 nas:/a rw\n',
  };
  const host = hostWith({ ...base, ...files }, { links: { '/opt/shared': '../nas/bin' } });
  const { data } = await collectWith(packParameters('linux'), cronJobs, {
    ...host,
    user: { name: 'root', uid: 0, gid: 0 },
  });
  return data.missing.map(({ name }) => name).join();
}

test.each([
  ['/opt/backup --password secret', '/opt/backup'],
  ['sqlite3 /srv/a.db .dump>/srv/a.sql', 'sqlite3'],
  ['cd /srv && ./run 2>&1 | logger', './run'],
  ['A=b nice -n 19 /usr/bin/flock -n /run/a "/opt/backup"', '/opt/backup'],
  ['python3 /srv/job.py', '/srv/job.py'],
  ['python3 -m job', ''],
  ['test -x /opt/backup && /opt/backup', ''],
  ['[ -x /opt/backup ] && /opt/backup', ''],
  ['command -v backup && backup', ''],
  ['if true; then backup; fi', ''],
  ['. /etc/profile; backup', ''],
  ['PATH=/opt backup', ''],
  ['$HOME/backup', ''],
  ['bin/backup', ''],
  ['"/opt/my backup"', ''],
  ['/opt/backup || python3', ''],
  ['/nas/backup', ''],
  ['/opt/shared/backup', ''],
])('the job %s lacks "%s"', async (command, program) => {
  expect(await missing({ '/etc/cron.d/a': `*/5 * * * *\troot ${command}\n` })).toBe(program);
});

test.each([
  ['/etc/crontab', 'PATH = "/opt"\n@daily root python3', 'python3'],
  ['/var/spool/cron/crontabs/ada', '@reboot backup', 'backup'],
  ['/var/spool/cron/ada', '0 3 * * mon backup', 'backup'],
  ['/var/spool/cron/crontabs/deleted', '@daily backup', ''],
  ['/etc/cron.d/a.dpkg-old', '@daily root backup', ''],
  ['/etc/crontab', '# 0 3 * * * root backup', ''],
  ['/etc/crontab', 'SHELL=/bin/zsh\n@daily root backup', ''],
])('%s with %j lacks "%s"', async (path, text, program) => {
  expect(await missing({ [path]: `${text}\n` })).toBe(program);
});
