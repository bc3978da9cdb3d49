import { describe, expect, test } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { CollectorOutages } from '@/agent/collectors/collector-outages';
import { notEligible } from '@/agent/collectors/define-collector';
import { DenialWatch } from '@/agent/collectors/denial-watch';
import { gauge, group } from '@/agent/collectors/shape';
import { CollectorFailure, collectorScope } from '@/agent/monitoring/expression/collector-scope';
import { createPath } from '@/common/expression/path';
import { FLAP_BOUNDS } from '@/common/monitoring/check-flapping';
import { afterResult, newCheckLifecycle } from '@/common/monitoring/check-lifecycle';
import clockSync from '@/packs/linux/collectors/clock_sync';
import diskUsage from '@/packs/linux/collectors/diskusage';
import systemdUnits from '@/packs/linux/collectors/systemd_units';
import { collectFrom, hostWith } from '../../support/recorded-host';
import { bench, fake, good, MINUTE, SECOND } from './runner-bench';

function agentWith(collectors, options = {}) {
  const rig = bench(collectors, { ...options, onRun: (name) => outages.note(name) });
  const { runner, clock } = rig;
  const outages = new CollectorOutages({ clock, memory: new CollectorMemory(), runner });
  const scope = collectorScope(
    {
      names: () => runner.names(),
      report: (name) => runner.status(name),
      data: (name) => runner.tree(name),
      isStarved: (name) => runner.isStarved(name),
    },
    clock,
  );
  const read = (...segments: string[]) => scope.lookup(createPath('collector', segments));
  return { ...rig, outages, read };
}

describe('a starved agent', () => {
  const shape = group({ available: gauge('count', 'Whether it responds.') });

  /** Three collectors that give up after 3 s: with an error, an outage, and not at all. */
  function slowAgent() {
    const state = { isSlow: false };
    const slow =
      (late, waitMs = 3 * SECOND) =>
      async () => {
        if (!state.isSlow) return { kind: 'data', data: { available: 1 } };
        await new Promise((resolve) => agent.clock.after(waitMs, resolve));
        return late();
      };
    const agent = agentWith([
      fake(
        'program',
        slow(() => Promise.reject(new Error('timed out'))),
        { shape },
      ),
      fake(
        'service',
        slow(() => ({ kind: 'data', data: { available: 0 } })),
        { shape },
      ),
      fake(
        'hang',
        slow(() => ({ kind: 'data', data: { available: 1 } }), 8 * SECOND),
        { shape },
      ),
    ]);
    agent.runner.start();
    return { ...agent, state };
  }

  test('has one problem for all its timeouts, reports no outage, and recovers once', async () => {
    const { clock, state, outages, read, told } = slowAgent();
    await clock.advance(30 * SECOND);
    state.isSlow = true;
    for (let count = 0; count < 100; count++) {
      clock.freeze(2 * SECOND);
      await clock.advance(50);
    }
    const problem = expect.stringContaining(
      'too little CPU time, so these collectors time out: hang, program, service.',
    );
    expect(outages.list()).toEqual([{ name: 'cpu-starvation', problem }]);
    expect(told.values('service.available')).not.toContain(0);
    for (const name of ['program', 'service', 'hang']) {
      expect(read(name, 'available')).toBeInstanceOf(CollectorFailure);
      expect(read(name, 'available')).toMatchObject({ collector: 'cpu-starvation' });
    }
    state.isSlow = false;
    await clock.advance(3 * MINUTE);
    expect(outages.list()).toEqual([{ name: 'cpu-starvation', problem: '' }]);
  });

  test('is not blamed for timeouts while it has enough CPU time', async () => {
    const { clock, state, outages, read } = slowAgent();
    await clock.advance(30 * SECOND);
    state.isSlow = true;
    await clock.advance(2 * MINUTE);
    expect(
      outages
        .list()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['hang', 'program']);
    expect(read('service', 'available')).toBe(0);
    expect(read('program', 'available').reason).toMatch(/no data since .*: timed out$/);
  });

  test('is blamed for a run that hangs until it has had a minute of enough CPU time', async () => {
    const { clock, runner } = agentWith([fake('hang', () => new Promise(() => undefined))]);
    const starve = async (seconds: number) => {
      for (let count = 0; count < seconds / 2; count++) {
        clock.freeze(2 * SECOND);
        await clock.advance(50);
      }
    };
    runner.start();
    for (let round = 0; round < 3; round++) {
      await starve(60);
      await clock.advance(25 * SECOND);
      expect(runner.status('hang').reason).toMatch(/too little CPU time/);
    }
    await clock.advance(3 * MINUTE);
    expect(runner.status('hang').reason).toMatch(/^a run took longer/);
  });

  test('reports no fact that rests on a timeout', async () => {
    let hasTimeout = false;
    const { clock, runner } = agentWith([
      fake('dns', () => {
        if (hasTimeout) clock.freeze(3 * SECOND);
        return { ...good(Number(hasTimeout)), hasTimeout };
      }),
    ]);
    await runner.runNow('dns');
    hasTimeout = true;
    expect((await runner.runNow('dns')).reason).toMatch(/too little CPU time/);
    expect(runner.tree('dns').samples).toMatchObject([{ value: 0 }]);
  });

  test.each([
    ['cpu-starvation', false],
    ['redis', true],
  ])('results that %s interrupts on and off are flapping: %s', (failedCollector, isFlapping) => {
    const at = { nowMs: 0, wallMs: 0 };
    const policy = { attempts: 1, forMs: 0, delay: null, ...FLAP_BOUNDS };
    let life = newCheckLifecycle(at);
    for (let count = 0; count < 10; count++)
      for (const result of [{ state: 'unknown', failedCollector }, { state: 'ok' }])
        life = afterResult(life, result, policy, at).life;
    expect(life.isFlapping).toBe(isFlapping);
  });

  test('keeps its checks after a pause, as unknown', async () => {
    const { clock, read } = slowAgent();
    await clock.advance(30 * SECOND);
    clock.freeze(5 * MINUTE);
    expect(read('service', 'available')).toBeInstanceOf(CollectorFailure);
  });
});

test('a clock step does not make data stale', async () => {
  const { clock, runner, read } = agentWith([fake('hourly', () => good())]);
  await runner.runNow('hourly');
  clock.jumpWall(120 * MINUTE);
  expect(read('hourly', 'value')).toBe(1);
});

const SYSTEMD = { '/run/systemd/system/.keep': '', '/run/dbus/system_bus_socket': '' };
const TIMEOUT = { is: 'failed', reason: 'timed out after 7 s' };
const SELINUX = { '/sys/fs/selinux/enforce': '1' };
const APPARMOR = { '/proc/self/attr/apparmor/current': 'opsbro (enforce)\n' };
const USER = { user: { name: 'ops', uid: 1_000, gid: 1_000 } };

test('a failed systemctl is the reason for its missing values, and the others remain', async () => {
  const files = {
    ...SYSTEMD,
    '/proc/self/mountinfo': '1 0 0:1 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n',
    '/sys/fs/cgroup/system.slice/a.service/cgroup.procs': '7\n',
  };
  const host = { ...hostWith(files), run: async () => TIMEOUT };
  const { runner, read } = agentWith([{ ...fake('', good), collector: systemdUnits }], { host });
  expect(await runner.runNow('systemd_units')).toMatchObject({ state: 'error' });
  expect(read('systemd_units', 'enabled')).toBe(0);
  expect(read('systemd_units', 'loops')).toBeInstanceOf(CollectorFailure);
  expect(read('systemd_units', 'loops').reason).toBe(
    'collector systemd_units: systemctl failed: timed out after 7 s',
  );
});

test('file systems that cannot be measured at all are an error, not an empty list', async () => {
  const host = hostWith({ '/proc/self/mountinfo': '1 0 8:1 / / rw - ext4 /dev/sda1 rw\n' });
  await expect(collectFrom(diskUsage, host)).rejects.toThrow('Cannot read /');
});

describe('a denied file', () => {
  const MACHINE = { '/proc/2/comm': 'kthreadd\n' };
  const DENIED = 'Cannot read /proc/mdstat: permission denied';

  test.each([
    ['without a policy', MACHINE, {}, 'error', `^${DENIED}$`],
    ['permissive', { ...MACHINE, '/sys/fs/selinux/enforce': '0' }, {}, 'error', `^${DENIED}$`],
    ['with SELinux', { ...MACHINE, ...SELINUX }, {}, 'error', `^${DENIED}. SELinux is enforcing`],
    ['with AppArmor', { ...MACHINE, ...APPARMOR }, {}, 'error', 'AppArmor profile opsbro is'],
    ['in a container', APPARMOR, {}, 'not-eligible', '^no arrays$'],
    ['for a user', { ...MACHINE, ...SELINUX }, USER, 'not-eligible', '^no arrays$'],
  ])('%s', async (_, files, facts, ...[state, reason]) => {
    const host = { ...hostWith(files, facts), denials: new DenialWatch() };
    const raid = fake('raid', () => {
      host.denials.note('/proc/mdstat');
      return notEligible('no arrays');
    });
    expect(await agentWith([raid], { host }).runner.runNow('raid')).toMatchObject({
      state,
      reason: expect.stringMatching(reason),
    });
  });

  test('after a wait is an error of its own collector only', async () => {
    const host = { ...hostWith(MACHINE), denials: new DenialWatch() };
    const waiting = (name: string, waits: number, path?: string) =>
      fake(name, async () => {
        for (let count = 0; count < waits; count++) await new Promise(setImmediate);
        if (path) host.denials.note(path);
        return notEligible('nothing found');
      });
    const { runner } = agentWith([waiting('raid', 1, '/proc/mdstat'), waiting('web', 3)], { host });
    expect(await Promise.all([runner.runNow('raid'), runner.runNow('web')])).toMatchObject([
      { state: 'error', reason: DENIED },
      { state: 'not-eligible' },
    ]);
  });
});

describe('when timedatectl gets no reply', () => {
  const collect = (files, facts = {}, exit = TIMEOUT) =>
    collectFrom(clockSync, { ...hostWith({ ...SYSTEMD, ...files }, facts), run: async () => exit });
  const MARK = '/run/systemd/timesync/synchronized';

  test('the failure is reported, with the policy only if it is enforcing', async () => {
    await expect(collect({})).rejects.toThrow(/^timedatectl failed: timed out after 7 s$/);
    await expect(collect(SELINUX)).rejects.toThrow(/after 7 s\. SELinux is enforcing/);
  });

  test.each([
    [{ [MARK]: '' }, 30, true],
    [{ [MARK]: '' }, 600, false],
    [{ '/run/systemd/timesync/.keep': '' }, 0, false],
  ])('the files %j of timesyncd, %i minutes old, give %s', async (files, minutes, synchronized) => {
    const modified = minutes ? { [MARK]: hostWith({}).wallMs() - minutes * MINUTE } : {};
    expect(await collect(files, { modified })).toEqual({ kind: 'data', data: { synchronized } });
  });

  test.each([
    ['a user', {}, USER, TIMEOUT],
    ['a container', { '/.dockerenv': '' }, {}, TIMEOUT],
    ['a host without D-Bus', { '/run/dbus/system_bus_socket': null }, {}, TIMEOUT],
    ['a missing program', {}, {}, { is: 'failed', reason: 'spawn timedatectl ENOENT' }],
  ])('the check does not apply for %s', async (_, files, facts, exit) => {
    expect(await collect(files, facts, exit)).toMatchObject({ kind: 'not-eligible' });
  });
});
