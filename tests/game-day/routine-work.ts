import { setTimeout as sleep } from 'node:timers/promises';
import type { Fleet, HostSetUp } from './support/fleet';
import { service, tlsSite, unit } from './support/scripts';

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
};

/** Twenty minutes of administration, none of which deserves a notification. */
export async function doRoutineWork(fleet: Fleet): Promise<void> {
  const finished = sleep(DURATION_MS, undefined, { ref: false });
  const steps = Object.entries(STEPS);
  for (const [name, script] of steps) {
    process.stdout.write(`routine work: ${name}\n`);
    await Promise.all([fleet.act('routine', script), sleep(WORK_MS / steps.length)]);
  }
  await finished;
}
