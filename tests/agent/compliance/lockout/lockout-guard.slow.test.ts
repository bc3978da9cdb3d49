import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { viewOf } from '../../reporting/small-cluster';
import { write } from '../pass/site-rig';
import { LockoutRig } from './lockout-rig';

const CAUSE =
  /^failed: undone, because the change cut this host off from the server \(connect ETIMEDOUT\); deploy a correction/;
const MEMBERS = '{% for m in ok_nodes() %}{{ m.name }} {% endfor %}';

let rig: LockoutRig;
beforeEach(async () => {
  rig = new LockoutRig();
  rig.deploy({});
  await rig.wait(35);
});
afterEach(() => rig.stop());

async function deploy(generators, rules = {}) {
  rig.deploy({ generators, rules });
  await rig.wait(10);
}

async function cutOff(more = {}) {
  await deploy(rig.firewall('good'));
  await deploy(rig.firewall('cut', more));
  expect(rig.kernel).toBe('cut');
}

test('a change converges only after a new connection, and needs no further ones', async () => {
  rig.deploy({ generators: rig.firewall('good') });
  await rig.wait(5);
  expect(rig.kernel).toBe('good');
  expect(rig.outstanding().firewall).toMatch(/^pending: applied, but not confirmed/);
  await rig.wait(300);
  expect(rig.outstanding()).toEqual({});
  expect(rig.probes).toBe(1);
});

describe('a lockout', () => {
  test.each([false, true])('is undone after two minutes (open session: %s)', async (keeps) => {
    rig.keepsSession = keeps;
    await cutOff();
    await rig.wait(105);
    expect(rig.kernel).toBe('cut');
    expect(rig.outstanding().firewall).toMatch(/^pending/);
    await rig.wait(25);
    expect([rig.kernel, ...rig.files('firewall')]).toEqual(['good', 'good']);
    expect(rig.events).toMatchObject([{ rules: 'test.generators.firewall', to: 'drifted' }]);
    await rig.wait(900);
    expect(rig.kernel).toBe('good');
    expect(rig.outstanding().firewall).toMatch(CAUSE);
  });

  test('by a first ruleset is undone, although its command has no file to load', async () => {
    await deploy(rig.firewall('cut'));
    await rig.wait(135);
    expect([rig.kernel, ...rig.files('firewall')]).toEqual(['open', undefined]);
    expect(rig.outstanding().firewall).toMatch(/^failed: partly undone.*load-firewall exited/);
  });

  test('by a service is undone with the whole pass, and its command runs again', async () => {
    const site = [write('a', 'cut', { post_commands: [rig.reload] }), write('b', 'new')];
    await deploy({}, { site });
    rig.calls();
    await rig.wait(135);
    expect(rig.calls()).toEqual(['reload old old']);
    expect(Object.values(rig.outstanding())).toEqual([
      expect.stringMatching(CAUSE),
      expect.stringMatching(CAUSE),
    ]);
  });

  test.each([
    ['an agent restart', () => rig.restartAgent()],
    ['a reboot', () => rig.reboot()],
    ['a clock that is set back', () => rig.restartAgent(() => rig.clock.jumpWall(-86_400_000))],
    ['a fleet pause', () => Object.assign(rig, { fleetPause: 'the fleet is paused' })],
  ])('is undone despite %s, and stays so after a reboot', async (_name, happen) => {
    await cutOff();
    await happen();
    await rig.wait(140);
    expect(rig.kernel).toBe('good');
    rig.fleetPause = undefined;
    await rig.reboot();
    await rig.wait(120);
    expect(rig.kernel).toBe('good');
    expect(rig.outstanding().firewall).toMatch(CAUSE);
  });

  test.each([
    ['before', 'its command', 0],
    ['after', 'its command', 0],
    ['before', 'the command of the undo', 60],
    ['after', 'the command of the undo', 60],
  ] as const)('is undone despite a crash %s %s', async (moment, _command, seconds) => {
    await deploy(rig.firewall('good'));
    rig.deploy({ generators: rig.firewall('cut') });
    await rig.wait(seconds);
    rig.crashInCommand(moment);
    await rig.wait(270);
    expect([rig.crashes, rig.kernel, ...rig.files('firewall')]).toEqual([1, 'good', 'good']);
    expect(rig.outstanding().firewall).toMatch(CAUSE);
  });

  test('by a first ruleset is undone despite a crash before the network was read', async () => {
    rig.crashInCommand('after');
    await deploy(rig.firewall('cut'));
    await rig.wait(200);
    expect([rig.crashes, rig.kernel]).toEqual([1, 'open']);
  });

  test('keeps a host from converging after its rule is deleted, and is still undone', async () => {
    rig.keepsSession = true;
    await cutOff();
    await deploy({});
    expect(rig.outstanding().firewall).toMatch(/^pending/);
    await rig.wait(130);
    expect(rig.kernel).toBe('good');
    expect(rig.outstanding()).toEqual({});
  });

  test('is never reported as converged, not even between the undo and the next pass', async () => {
    await cutOff();
    const reported = [];
    rig.onEvents = () => reported.push(Object.keys(rig.outstanding()));
    await rig.wait(140);
    expect(reported).toEqual([['firewall']]);
  });

  test('is undone by an agent that restarts every 20 seconds', async () => {
    await cutOff();
    for (let run = 0; run < 7; run++) {
      await rig.restartAgent();
      await rig.wait(20);
    }
    expect(rig.kernel).toBe('good');
  });

  test('is undone through later writes of the same file', async () => {
    await deploy(rig.firewall('good'));
    await deploy(rig.firewall(`cut ${MEMBERS}`));
    rig.members = [...rig.members, viewOf('web', 'alive')];
    await rig.wait(70);
    expect(rig.kernel).toContain('web');
    await rig.wait(60);
    expect([rig.kernel, ...rig.files('firewall')]).toEqual(['good', 'good']);
  });

  test('is undone if the server went down between the deployment and the pass', async () => {
    await deploy(rig.firewall('good'));
    rig.deploy({ generators: rig.firewall('cut') });
    rig.isServerUp = false;
    await rig.wait(30);
    rig.isServerUp = true;
    await rig.wait(120);
    expect(rig.kernel).toBe('good');
  });

  test('by a new list of members is undone, and the next list is applied', async () => {
    await deploy(rig.firewall(MEMBERS));
    const [self] = rig.members;
    rig.members = [self, viewOf('cut', 'alive')];
    await rig.wait(220);
    expect(rig.kernel).toBe('self ');
    rig.members = [self, viewOf('web', 'alive')];
    await rig.wait(70);
    expect(rig.kernel).toBe('self web ');
  });

  test('waits for a pause on the host to end', async () => {
    await cutOff();
    rig.open.pause.pause('looking at it');
    await rig.wait(300);
    expect(rig.kernel).toBe('cut');
    rig.open.pause.resume();
    await rig.wait(10);
    expect(rig.kernel).toBe('good');
  });

  test('is kept with keep_on_disconnect', async () => {
    await cutOff({ keep_on_disconnect: true });
    await rig.wait(300);
    expect(rig.kernel).toBe('cut');
    expect(rig.outstanding()).toEqual({});
  });

  test('does not bring back a revoked key', async () => {
    const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f';
    rig.machine.put('/home/me/.ssh/authorized_keys', `${key}\n`, 0o600);
    const site = [{ 'authorized-keys': { user: 'me', keys: [key], present: false } }];
    await deploy(rig.firewall('cut'), { site });
    await rig.wait(135);
    expect(rig.kernel).toBe('open');
    expect(rig.machine.text('/home/me/.ssh/authorized_keys')).toBe('');
  });
});

describe('a held change', () => {
  beforeEach(async () => {
    await cutOff();
    await rig.wait(140);
  });

  test('gives way to a correction', async () => {
    await deploy(rig.firewall('better'));
    expect(rig.kernel).toBe('better');
    expect(rig.outstanding()).toEqual({});
  });

  test('is tried and confirmed again when an operator launches it', async () => {
    await rig.open.generators.run('test.firewall');
    expect(rig.kernel).toBe('cut');
    await rig.wait(140);
    expect(rig.kernel).toBe('good');
  });

  test('stays held when a drain runs its generator', async () => {
    await rig.open.generators.enforce('test.firewall');
    expect(rig.kernel).toBe('good');
  });
});

describe('during a server outage', () => {
  async function loseServerAfter(generators) {
    rig.deploy({ generators });
    await rig.wait(5);
    rig.isServerUp = false;
    await rig.wait(170);
  }

  test('an innocent change is undone, and applied again when the server returns', async () => {
    await deploy(rig.firewall('good'));
    await loseServerAfter(rig.firewall('better'));
    await rig.reboot();
    await rig.wait(300);
    expect(rig.kernel).toBe('good');
    expect(rig.outstanding().firewall).toMatch(/^pending: undone.*applied again when the server/);
    rig.isServerUp = true;
    await rig.wait(20);
    expect(rig.kernel).toBe('better');
    expect(rig.outstanding()).toEqual({});
  });

  test('a guilty change is undone again after its second attempt', async () => {
    await deploy(rig.firewall('good'));
    await loseServerAfter(rig.firewall('cut'));
    rig.isServerUp = true;
    await rig.wait(160);
    expect(rig.kernel).toBe('good');
    expect(rig.outstanding().firewall).toMatch(CAUSE);
  });

  test('a network that recovers slowly is not cut a third time', async () => {
    await deploy(rig.firewall('good'));
    await loseServerAfter(rig.firewall('cut'));
    rig.isServerUp = true;
    await rig.wait(15);
    rig.isServerUp = false;
    await rig.wait(170);
    rig.isServerUp = true;
    await rig.wait(60);
    expect(rig.kernel).toBe('good');
    expect(rig.outstanding().firewall).toMatch(CAUSE);
  });

  test('a dead backend does not return to a load balancer', async () => {
    const [self] = rig.members;
    rig.members = [self, viewOf('web', 'alive')];
    await deploy({ a: { text: MEMBERS, command: rig.reload } });
    rig.members = [self];
    await rig.open.generators.enforce('test.a');
    rig.isServerUp = false;
    await rig.wait(300);
    expect(rig.files('a')).toEqual(['self ']);
    expect(rig.events).toEqual([]);
  });

  test('a load balancer with a new template keeps following its backends', async () => {
    await loseServerAfter({ a: { text: MEMBERS, command: rig.reload } });
    rig.members = [...rig.members, viewOf('web', 'alive')];
    await rig.wait(300);
    expect(rig.files('a')).toEqual(['self web ']);
  });

  test('a firewall that arrives without the server stays', async () => {
    rig.isServerUp = false;
    await deploy(rig.firewall('good'));
    await rig.wait(300);
    expect(rig.kernel).toBe('good');
    expect(rig.probes).toBe(0);
  });
});
