// Covers: packs/linux, agent/runtime/reboots, agent/patching, scripts/package
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, inject, test, vi } from 'vitest';
import { VERSION } from '@/common/base/version';
import { isEnd } from '../game-day/support/fault';
import { FaultRun } from '../game-day/support/fault-run';
import { describeChange } from '../game-day/support/webhook';
import { agentPackages } from '../package/support/built-packages';
import { KERNEL_FAULTS, PREPARE_DISKS } from './kernel-faults';
import {
  expectNamed,
  expectNamedCrash,
  expectNoAgentRestart,
  expectOneEndedAlert,
  expectOnlyNotified,
  expectQuiet,
} from './support/expectations';
import { NGINX_RULES } from './support/nginx-rules';
import { debIn, releasedPackage, releasedVersion } from './support/released-package';
import { canRunGuests } from './support/set-up';
import { Site, WAIT } from './support/site';

/** Long enough for a restarted agent to run its checks, and for a false recovery to arrive. */
const RESTART_MS = 120_000;

const RULES = [
  { name: 'swappiness', sysctl: { key: 'vm.swappiness', value: '23' } },
  { name: 'bridge module', 'kernel-module': { module: 'br_netfilter' } },
  { name: 'bridge filter', sysctl: { key: 'net.bridge.bridge-nf-call-arptables', value: '0' } },
  { name: 'no sctp', 'kernel-module': { module: 'sctp', loaded: false } },
  {
    name: 'scratch',
    mount: { mount_point: '/mnt', device: 'tmpfs', type: 'tmpfs', options: 'size=8m,noexec' },
  },
  ...NGINX_RULES,
];

/** A service that works only with the kernel that is running now. */
const FRAGILE_SERVICE = `cat >/etc/systemd/system/fragile.service <<END
[Service]
Type=exec
ExecStartPre=/bin/sh -c 'test %v = $(uname -r) || test -e /etc/fragile-repaired'
ExecStart=/bin/sleep infinity
[Install]
WantedBy=multi-user.target
END
systemctl enable --now fragile`;

describe.skipIf(!canRunGuests)('Debian 13 with AppArmor', () => {
  const site = new Site('apparmor');
  const { guest } = site;
  const nodes = async () => (await site.call('nodes.list', {})).rows;
  const runs = KERNEL_FAULTS.map((fault) => new FaultRun({ ...fault, host: 'guest' }, site));

  async function install(file: string) {
    await guest.upload(file, '/tmp/agent.deb');
    await guest.sh('dpkg -i /tmp/agent.deb');
  }

  beforeAll(async () => {
    await site.start();
    await guest.sh(PREPARE_DISKS);
  });
  afterAll(() => site.stop());

  test('the guest has booted through GRUB, with cgroup v2, udev and AppArmor', async () => {
    expect(await guest.sh('cat /proc/cmdline')).toMatch(/^BOOT_IMAGE=/);
    expect(await guest.sh('stat -fc %T /sys/fs/cgroup')).toBe('cgroup2fs');
    expect(await guest.sh('systemctl is-active systemd-udevd; aa-enabled')).toBe('active\nYes');
  });

  test('the package of the last release is upgraded in place, as the same node', async () => {
    const { joinString } = await site.call('enrolment.create', {});
    await install(await releasedPackage(inject('packages')));
    await guest.sh(
      `echo '${joinString}' | opsbro agent join; opsbro agent service-install --wait 5m`,
    );
    const [{ id, agentVersion }] = await nodes();
    expect(agentVersion).toBe(releasedVersion());

    await install(debIn(await agentPackages(inject('packages'))));
    await expect.poll(nodes, WAIT).toMatchObject([{ id, agentVersion: VERSION }]);
    expect(await guest.sh('systemctl show opsbro-agent -P NoNewPrivileges')).toBe('yes');
    // An emulated agent needs about a minute to start, after which a stopped agent is notified.
    await sleep(30_000);
    const ofNode = () => site.changes.filter(({ kind }) => kind === 'node');
    if (ofNode().length > 0) await expectOneEndedAlert(ofNode);
  });

  test('a fresh host is quiet', () => expectQuiet(site));

  describe('faults that exist across a restart of the agent', () => {
    async function step(name: 'cause' | 'repair') {
      for (const run of runs) await run.act(name);
      await Promise.all(runs.map((run) => run.wait()));
    }

    beforeAll(async () => {
      await step('cause');
      await guest.sh('systemctl restart opsbro-agent');
      await sleep(RESTART_MS);
      await step('repair');
    });

    test.for(runs.map((run) => [run.fault.id, run] as const))(
      '%s is one alert with its cause, and ends only after its repair',
      ([, run]) => {
        const received = run.changes.map(describeChange).join('\n');
        expect(run.errors, received).toEqual([]);
        expect(run.timeline(), received).toEqual(['cause', 'problem', 'repair', 'recovery']);
        expect([...new Set(run.changes.map(({ alert }) => alert))], received).toHaveLength(1);
        // A fault takes seconds to develop, so its alert may begin with an earlier stage.
        const messages = run.changes.flatMap((change) => (isEnd(change) ? [] : change.message));
        expect(messages).toContainEqual(expect.stringMatching(run.fault.text));
      },
    );
  });

  test('enforced rules change the running kernel', async () => {
    await guest.sh(`${FRAGILE_SERVICE}; opsbro agent allow remediation updates`);
    await site.enforce(RULES);
    await site.expectCompliant(RULES.length);
    await expectRulesInEffect();
  });

  test('a kernel update that breaks a service stops its run, which completes after the repair', async () => {
    const previous = await guest.sh('uname -r');
    await guest.sh(`echo 'deb [trusted=yes] copy:/srv/updates ./' >/etc/apt/sources.list`);
    await vi.waitFor(async () => expect(await site.problems()).toEqual([]), WAIT);
    const read = site.listen();
    await guest.acrossReboot(() => site.opsbro('patch run node::guest --security --timeout 5m'));
    expect(await guest.sh('uname -r')).not.toBe(previous);
    await expectNamed(read, /stopped at guest.*fragile/s);

    await guest.sh('touch /etc/fragile-repaired; systemctl start fragile');
    await site.opsbro('patch retry 1 guest');
    await expect
      .poll(() => site.call('patches.get', { id: 1 }), WAIT)
      .toMatchObject({ isIncomplete: false, hosts: [{ state: 'updated' }] });
    for (const name of ['patch.run-1', 'linux.services'])
      await expectOneEndedAlert(() => read().filter(({ check }) => check === name));
    expect(await site.events()).toContainEqual(expect.stringMatching(/after a clean shutdown/));
  });

  test('the rules held across that reboot, without another change', async () => {
    await expectRulesInEffect();
    await site.expectCompliant(RULES.length);
    const changes = 'find /var/lib/opsbro/compliance/changes -type f -newermt "$(uptime -s)"';
    expect(await guest.sh(changes)).toBe('');
  });

  test("a kernel panic is notified with the kernel's text", async () => {
    const panic = () =>
      guest.acrossReboot(() => guest.login('root', 'echo c >/proc/sysrq-trigger'));
    await expectNamedCrash(site, panic, /kernel panic.*sysrq triggered crash/);
  });

  test('nothing else was notified, and the agent never crashed', async () => {
    const ofUpdate = ['patch.run-1', 'linux.services', 'linux.failed-units'];
    expectOnlyNotified(site, [...ofUpdate, ...KERNEL_FAULTS.map(({ check }) => check)]);
    await expectNoAgentRestart(site);
  });

  async function expectRulesInEffect() {
    const settings = 'sysctl -n vm.swappiness net.bridge.bridge-nf-call-arptables';
    expect(await guest.sh(settings)).toBe('23\n0');
    expect((await guest.attempt('modprobe sctp || :; test -e /sys/module/sctp')).code).toBe(1);
    expect(await guest.sh('findmnt -no OPTIONS /mnt')).toMatch(/noexec.*size=8192k/);
    expect((await fetch(`http://${guest.address}/`)).status).toBe(200);
  }
});
