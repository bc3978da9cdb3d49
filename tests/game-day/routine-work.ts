import { setTimeout as sleep } from 'node:timers/promises';
import type { Fleet, HostSetUp } from './support/fleet';
import {
  debPackage,
  NAME_SERVER,
  proxiedSite,
  service,
  startLoop,
  tlsSite,
  unit,
} from './support/scripts';

const DURATION_MS = 20 * 60_000;
/** The end is left free, so that a late notification still counts. */
const WORK_MS = 15 * 60_000;

/** Builds and installs a package whose service is stopped during the upgrade, as Debian's are. */
function installShop(version: number): string {
  return `cd $(mktemp -d); mkdir -p shop/DEBIAN shop/lib/systemd/system; cd shop
    printf 'Package: shop\\nVersion: ${version}\\nArchitecture: all\\nMaintainer: Tests\\nDescription: Shop\\n' >DEBIAN/control
    printf '[Service]\\nExecStart=sleep infinity\\nRestart=always\\n[Install]\\nWantedBy=multi-user.target\\n' >lib/systemd/system/shop.service
    printf '#!/bin/sh\\nsystemctl stop shop; sleep 8\\n' >DEBIAN/prerm
    printf '#!/bin/sh\\nsystemctl daemon-reload; systemctl enable --now shop\\n' >DEBIAN/postinst
    chmod 755 DEBIAN/p*; dpkg-deb --build . ../shop.deb; dpkg -i ../shop.deb`;
}

export const ROUTINE_HOST: HostSetUp = {
  host: 'routine',
  disk: { path: '/stick', inFstab: false },
  prepare: [
    'ln -s $(findmnt -no SOURCE /stick) /dev/stick; umount /stick',
    installShop(1),
    service('app'),
    tlsSite('www', 443, 60),
    unit('job.service', '[Service]', 'Type=oneshot', 'ExecStart=sleep 150'),
    unit('lookup.socket', '[Socket]', 'ListenFIFO=/run/lookup'),
    unit('lookup.service', '[Service]', "ExecStart=sh -c 'read line <&3; sleep 150'"),
    'systemctl start lookup.socket',
    proxiedSite('api', 8090),
    // Users cancel every third request.
    startLoop(
      'users',
      "curl -s -m 0.2 127.0.0.1:8090/api/slow || curl -s '127.0.0.1:8090/api/[1-2]'",
    ),
    NAME_SERVER,
    'mount -o remount,size=64m /run',
    "useradd ada; useradd -G sudo bob; echo 'ada ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ada",
    debPackage('slow', 'sleep 150', 'install -D -m 4755 /bin/true usr/bin/slow'),
  ].join('\n'),
};

const STEPS = {
  'temporary mount': 'mount /dev/stick /stick',
  'one-shot and transient units': 'systemctl start --no-block job; systemd-run sleep 150',
  'socket activation': 'echo query >/run/lookup',
  'package removal': 'apt-get remove -y redis-server',
  'service restart': 'systemctl restart nginx postgresql cron ssh app',
  'package upgrade': installShop(2),
  unmount: 'umount /stick',
  'log rotation':
    'curl -s http://127.0.0.1/; logrotate --force /etc/logrotate.conf; journalctl --rotate',
  'agent restart': 'systemctl restart opsbro-agent',
  'package purge': 'apt-get purge -y shop',
  'certificate renewal': tlsSite('www', 443, 90),
  'new user': 'useradd -m deploy',
  'agent upgrade': 'dpkg -i /srv/opsbro-agent*.deb',
  'repeated deployments': 'for n in 1 2 3 4; do systemctl restart app; sleep 12; done',
  'systemd upgrade': 'systemctl daemon-reexec; systemctl restart systemd-journald',
  'backend and name server restart': 'systemctl restart api names',
  'corrected typo': `echo typo >/etc/nginx/conf.d/typo.conf; ! nginx -t; ! systemctl reload nginx
    sleep 20; rm /etc/nginx/conf.d/typo.conf; systemctl reload nginx postgresql`,
  'fewer privileges': `echo 'ada ALL=(ALL) ALL' >/etc/sudoers.d/team; rm /etc/sudoers.d/ada
    gpasswd -d bob sudo; usermod -aG users ada`,
  'temporary file in /run': 'head -c 40m /dev/zero >/run/upload; sleep 35; rm /run/upload',
  'timer maintenance': `systemctl restart logrotate.timer; systemctl disable --now apt-daily.timer
    systemctl mask --now e2scrub_all.timer`,
  'short read-only period': `set_default() { su postgres -c "psql -c 'alter system set default_transaction_read_only = $1' -c 'select pg_reload_conf()'"; }
    cd /; set_default on; sleep 20; set_default off`,
  'slow installation of a setuid program': 'dpkg -i /srv/slow.deb',
};

/** Twenty minutes of administration, none of which deserves a notification. */
export async function doRoutineWork(fleet: Fleet): Promise<void> {
  const finished = sleep(DURATION_MS, undefined, { ref: false });
  await doSteps(fleet, STEPS, WORK_MS);
  await finished;
}

/** Spreads scripts evenly over a period, on the host `routine`. */
export async function doSteps(
  fleet: Fleet,
  scripts: Readonly<Record<string, string>>,
  periodMs: number,
): Promise<void> {
  const steps = Object.entries(scripts);
  for (const [name, script] of steps) {
    process.stdout.write(`routine work: ${name}\n`);
    await Promise.all([fleet.act('routine', script), sleep(periodMs / steps.length)]);
  }
}
