import { chmodSync, cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { signLeftByMaster } from '@/agent/cluster/gossip/member-signature';
import { openMasterKey, readMasterKey } from '@/agent/cluster/master-key';
import {
  keyFilePath,
  parseKeyFile,
  writeKeyFile,
  type ZoneKeys,
} from '@/agent/cluster/transport/key-file';
import { makeZoneKeyText } from '@/agent/cluster/transport/zone-key';
import { ClusterRig, type RiggedMember, stateOf } from './cluster-rig';

let rig: ClusterRig;
beforeEach(() => {
  rig = new ClusterRig();
});
afterEach(() => rig.end());

const WITHIN = { timeout: 20_000, interval: 50 };

/** Waits until every member sees every other in this state. */
async function untilAllSee(members: readonly RiggedMember[], state = 'alive'): Promise<void> {
  await vi.waitUntil(
    () => members.every((who) => members.every((of) => stateOf(who, of) === state)),
    WITHIN,
  );
}

async function trio() {
  const first = await rig.start('web-1');
  const seeds = [first.api.cluster().address];
  const second = await rig.start('web-2', { seeds });
  const third = await rig.start('web-3', { seeds });
  await untilAllSee([first, second, third]);
  return { first, second, third };
}

describe('on one machine, without a key', () => {
  test("agents find each other through a seed and report each other's metadata", async () => {
    const { first, third } = await trio();
    const seen = first.api.member('web-3').metadata;
    expect(seen).toMatchObject({ id: third.nodeId, zone: 'default', agentVersion: '1.2.3' });
    expect(seen.addresses).toEqual([third.api.cluster().address]);
    expect(first.api.cluster()).toMatchObject({
      state: 'on',
      reason: '',
      isSealed: false,
      members: { alive: 3, suspect: 0, dead: 0, left: 0 },
    });
    expect(first.api.cluster().digest).toBe(third.api.cluster().digest);
  });

  test('a manual join succeeds, and a failed one gives a reason', async () => {
    const first = await rig.start('web-1');
    const second = await rig.start('web-2');
    expect(await second.api.joinMembers(first.api.cluster().address)).toMatchObject({
      joined: true,
    });
    await untilAllSee([first, second]);
    expect(await second.api.joinMembers('127.0.0.1:9')).toMatchObject({ joined: false });
    expect((await second.api.joinMembers('127.0.0.1:9')).reason).toMatch(/\.$|\w/);
    expect(await second.api.joinMembers('no address')).toMatchObject({ joined: false });
  });

  test('member metadata follows changes of the agent', async () => {
    const { first, second } = await trio();
    second.facts.groups = ['db'];
    second.facts.name = 'database';
    second.cluster.factsChanged();
    await vi.waitUntil(
      () => first.api.members().some(({ metadata }) => metadata.name === 'database'),
      WITHIN,
    );
    expect(first.api.member('database').metadata.groups).toEqual(['db']);
  });

  test('a member that leaves is seen as left by all until it rejoins', async () => {
    const { first, second, third } = await trio();
    await second.api.leaveCluster();
    await vi.waitUntil(
      () => stateOf(first, second) === 'left' && stateOf(third, second) === 'left',
      WITHIN,
    );
    expect(second.api.cluster()).toMatchObject({ state: 'left', address: '' });
    expect(() => second.api.members()).toThrow('has left its cluster');
    expect(await second.api.joinMembers(first.api.cluster().address)).toMatchObject({
      joined: true,
      reason: '',
    });
    await untilAllSee([first, second, third]);
  });

  test('a stopped member is marked dead with evidence, not left', async () => {
    const { first, second, third } = await trio();
    await third.cluster.stop();
    await vi.waitUntil(
      () => stateOf(first, third) === 'dead' && stateOf(second, third) === 'dead',
      WITHIN,
    );
    const { accusations } = first.api.member('web-3');
    expect(accusations.length).toBeGreaterThan(0);
    expect(first.api.memberHistory().map(({ change }) => change)).toContain('died');
  });

  test('an event reaches all members, including late joiners', async () => {
    const { first, second } = await trio();
    const event = first.api.broadcastEvent('deploy', 'v7');
    await vi.waitUntil(() => second.api.clusterEvents().length === 1, WITHIN);
    const late = await rig.start('late', { seeds: [second.api.cluster().address] });
    await vi.waitUntil(() => late.api.clusterEvents().length === 1, WITHIN);
    expect(late.api.clusterEvents()).toEqual([event]);
    expect(() => first.api.broadcastEvent('two words', '')).toThrow();
  });

  test('ping returns a round-trip time or a failure reason', async () => {
    const { first, second, third } = await trio();
    await expect
      .poll(() => first.api.pingMember('web-2'), WITHIN)
      .toMatchObject({ answered: true, state: 'alive' });
    await third.cluster.stop();
    const answer = await first.api.pingMember('web-3');
    expect(answer).toMatchObject({ id: third.nodeId, answered: false });
    expect(answer.reason).not.toBe('');
    await expect(second.api.pingMember('nobody')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });
});

describe('persistence', () => {
  test('after a full outage members rejoin without seeds, with higher incarnations', async () => {
    const { first, second, third } = await trio();
    const before = [first, second, third].map(({ api }) => api.cluster());
    const lasts = before.map(({ id }) => first.api.member(id).metadata.incarnation);
    for (const { cluster } of [first, second, third]) await cluster.stop();
    const again = await Promise.all(
      before.map(({ address }, index) => {
        const [host = '', port] = address.split(':');
        return rig.start(`web-${index + 1}`, { listen: { host, port: Number(port) } });
      }),
    );
    await untilAllSee(again);
    const [one] = again;
    for (const [index, { id }] of before.entries()) {
      expect(one?.api.member(id).metadata.incarnation).toBeGreaterThan(lasts[index] ?? 0);
    }
    expect(one?.api.memberHistory().map(({ change }) => change)).toContain('joined');
  });

  test('a corrupt member list is reported, and gossip starts without it', async () => {
    const first = await rig.start('web-1');
    await first.cluster.stop();
    writeFileSync(join(first.dataDirectory, 'gossip/members.json'), '{"version":1');
    const again = await rig.start('web-1');
    expect(again.api.cluster().state).toBe('on');
    expect(JSON.stringify(again.log.lines)).toContain('invalid stored member');
  });
});

describe('beyond this machine', () => {
  const everywhere = { listen: { host: '0.0.0.0', port: null } };

  test('gossip without a key is refused with advice', async () => {
    const alone = await rig.start('web-1', { ...everywhere, zone: 'paris' });
    const { state, reason } = alone.api.cluster();
    expect(state).toBe('refused');
    expect(reason).toMatch(/0\.0\.0\.0.*key for zone paris.*paris\.key/);
    expect(() => alone.api.members()).toThrow(reason);
    expect(alone.log.lines.filter(({ level }) => level === 'error')).toHaveLength(1);
  });

  test('adding a key enables encrypted gossip between agents', async () => {
    const text = makeZoneKeyText();
    const first = await rig.start('web-1', everywhere);
    expect(first.api.cluster().state).toBe('refused');
    writeKeyFile(first.dataDirectory, 'default', parseKeyFile(text, 'default', 'here'));
    first.api.reloadZoneKey('default');
    await vi.waitUntil(() => first.api.cluster().state === 'on', WITHIN);
    expect(first.api.cluster().isSealed).toBe(true);
    const { advertised, address } = first.api.cluster();
    expect(advertised.length).toBeGreaterThan(0);
    for (const each of advertised) expect(each).not.toMatch(/^0\.0\.0\.0|^\[::\]/);

    const second = rig.create('web-2');
    writeKeyFile(second.dataDirectory, 'default', parseKeyFile(text, 'default', 'here'));
    await second.cluster.start();
    const port = address.split(':').at(-1);
    expect(await second.api.joinMembers(`${rig.host}:${port}`)).toMatchObject({ joined: true });
    await untilAllSee([first, second]);
  });

  test('a different key cannot join', async () => {
    const first = rig.create('web-1');
    const second = rig.create('web-2');
    for (const { dataDirectory } of [first, second]) {
      writeKeyFile(dataDirectory, 'default', parseKeyFile(makeZoneKeyText(), 'default', 'here'));
    }
    await first.cluster.start();
    await second.cluster.start();
    const port = first.api.cluster().address.split(':').at(-1);
    const answer = await second.api.joinMembers(`${rig.host}:${port}`);
    expect(answer.joined).toBe(false);
    expect(answer.reason).not.toBe('');
    expect(first.api.members()).toHaveLength(1);
  });

  test('a retired key cannot join, even through a member unaware of its retirement', async () => {
    const [former, next] = [makeZoneKeyText(), makeZoneKeyText()];
    const holding = (name: string, text: string) => {
      const member = rig.create(name);
      writeKeyFile(member.dataDirectory, 'default', parseKeyFile(text, 'default', 'here'));
      return member;
    };
    const [offline, thief, other] = [
      holding('web-1', former),
      holding('thief', former),
      holding('web-2', next),
    ];
    for (const { cluster } of [offline, thief, other]) await cluster.start();
    await thief.api.joinMembers(offline.api.cluster().address);
    await untilAllSee([offline, thief]);
    thief.api.broadcastEvent('deploy', 'anything');
    await vi.waitUntil(() => offline.api.clusterEvents().length > 0, WITHIN);

    writeKeyFile(offline.dataDirectory, 'default', parseKeyFile(next, 'default', 'here'));
    offline.api.reloadZoneKey('default');
    await vi.waitUntil(async () => {
      if (offline.api.cluster().state !== 'on') return false;
      return (await offline.api.joinMembers(other.api.cluster().address)).joined;
    }, WITHIN);
    await untilAllSee([offline, other]);
    expect(other.api.memberHistory().map(({ name }) => name)).toEqual(['web-1']);
    expect(other.api.clusterEvents()).toEqual([]);
  });

  test.each(['finds', 'misses'])(
    'the original keeps its address if its clone %s it at startup',
    async (how) => {
      const keys = parseKeyFile(makeZoneKeyText(), 'default', 'here');
      const start = async (name: string, seeds: readonly string[] = []) => {
        const member = rig.create(name, { seeds });
        writeKeyFile(member.dataDirectory, 'default', keys);
        await member.cluster.start();
        return member;
      };
      const witness = await start('web-1');
      const seeds = [witness.api.cluster().address];
      const original = await start('web-2', seeds);
      await untilAllSee([witness, original]);
      cpSync(original.dataDirectory, join(rig.directory, 'copy'), { recursive: true });
      const { address } = original.api.cluster();
      const bystander = witness.api.cluster().address;
      if (how === 'misses') writeFileSync(join(rig.directory, 'copy/gossip/addresses'), bystander);
      const copy = await start('copy', seeds);
      await vi.waitUntil(() => copy.cluster.isClone, WITHIN);
      expect(copy.api.cluster().reason).toContain('opsbro agent rekey');
      await vi.waitUntil(
        () => witness.api.member(original.nodeId).metadata.name === 'web-2',
        WITHIN,
      );
      expect(witness.api.member(original.nodeId).metadata.addresses).toEqual([address]);
      expect(original.api.cluster().state).toBe('on');
      await untilAllSee([witness, original]);
      if (how === 'finds')
        expect(witness.api.memberHistory().map(({ name }) => name)).not.toContain('copy');

      await original.cluster.stop();
      await copy.api.joinMembers(bystander);
      await vi.waitUntil(
        () => witness.api.member(original.nodeId).metadata.name === 'copy',
        WITHIN,
      );
    },
  );

  test('a key readable by others is rejected with advice', async () => {
    const first = rig.create('web-1');
    writeKeyFile(
      first.dataDirectory,
      'default',
      parseKeyFile(makeZoneKeyText(), 'default', 'here'),
    );
    chmodSync(keyFilePath(first.dataDirectory, 'default'), 0o644);
    await first.cluster.start();
    expect(first.api.cluster()).toMatchObject({ state: 'refused' });
    expect(first.api.cluster().reason).toContain('chmod 600');
  });
});

describe('zones', () => {
  test('a zone change discards the members of the previous zone', async () => {
    const { first, second, third } = await trio();
    expect(await second.api.changeZone('paris')).toEqual({ state: 'on', reason: '' });
    expect(second.api.cluster().zone).toBe('paris');
    expect(second.api.members().map(({ metadata }) => metadata.zone)).toEqual(['paris']);
    await vi.waitUntil(() => stateOf(first, second) !== 'alive', WITHIN);
    expect(stateOf(first, third)).toBe('alive');
    await expect(second.api.changeZone('Not A Zone')).rejects.toThrow('Invalid zone name');
    expect(second.api.zones()).toMatchObject([{ name: 'paris', relation: 'own', members: 1 }]);
  });

  test('local configuration overrides the server, which overrides the default', async () => {
    const configured = await rig.start('web-1', { zone: 'lyon' });
    configured.cluster.setServerZone('paris');
    expect([configured.cluster.zone, configured.cluster.serverZone]).toEqual(['lyon', 'paris']);
    const free = await rig.start('web-2');
    free.cluster.setServerZone('paris');
    expect(free.cluster.zone).toBe('paris');
    await free.api.changeZone('rome');
    free.cluster.setServerZone('paris');
    expect(free.cluster.zone).toBe('rome');
  });
});

test('with encryption, an agent that changes zone is marked left, not dead', async () => {
  const keys = ['default', 'paris'].map((zone) => parseKeyFile(makeZoneKeyText(), zone, 'here'));
  const [ofDefault, ofParis] = keys as [ZoneKeys, ZoneKeys];
  const members = ['web-1', 'web-2'].map((name) => rig.create(name));
  const [stays, moves] = members as [RiggedMember, RiggedMember];
  for (const { dataDirectory, cluster } of members) {
    writeKeyFile(dataDirectory, 'default', ofDefault);
    await cluster.start();
  }
  await moves.api.joinMembers(stays.api.cluster().address);
  await untilAllSee(members);
  writeKeyFile(moves.dataDirectory, 'paris', ofParis);
  await moves.api.changeZone('paris');
  await vi.waitUntil(() => stateOf(stays, moves) === 'left', WITHIN);
  await vi.waitUntil(() => moves.api.cluster().state === 'on', WITHIN);
  expect(moves.api.cluster()).toMatchObject({ zone: 'paris', isSealed: true });
  expect(stays.api.memberHistory().map(({ change }) => change)).not.toContain('suspected');
});

describe('a failed join reports its cause', () => {
  test('with a missing or different key', async () => {
    const keyless = await rig.start('web-1');
    expect((await keyless.api.joinMembers('192.0.2.7')).reason).toMatch(
      /without a zone key.*"opsbro zone key import".*, at 192\.0\.2\.7:6768$/,
    );
    const strangers = ['web-2', 'web-3'].map((name) => rig.create(name));
    for (const { dataDirectory, cluster } of strangers) {
      const keys = parseKeyFile(makeZoneKeyText(), 'default', 'here');
      writeKeyFile(dataDirectory, 'default', keys);
      await cluster.start();
    }
    const [one, other] = strangers as [RiggedMember, RiggedMember];
    const { reason } = await one.api.joinMembers(other.api.cluster().address);
    expect(reason).toContain('does not respond to this zone key');
  });
});

test('an agent joins a subzone member with the subzone key', async () => {
  const places = [
    { name: 'top', parent: null },
    { name: 'low', parent: 'top' },
  ];
  const [ofTop, ofLow] = ['top', 'low'].map((zone) =>
    parseKeyFile(makeZoneKeyText(), zone, 'here'),
  ) as [ZoneKeys, ZoneKeys];
  const above = rig.create('web-1', { zone: 'top', relay: 'always' });
  const below = rig.create('web-2', { zone: 'low', relay: 'always' });
  writeKeyFile(above.dataDirectory, 'top', ofTop);
  for (const { cluster, dataDirectory } of [above, below]) {
    writeKeyFile(dataDirectory, 'low', ofLow);
    cluster.setPlaces(() => places);
    await cluster.start();
  }
  const joined = await above.api.joinMembers(below.api.cluster().address);
  expect(joined).toEqual({ joined: true, members: 2, reason: '' });
  expect(stateOf(above, below)).toBe('alive');
});

describe('another node', () => {
  test('can be evicted only with the master key of its zone', async () => {
    const text = makeZoneKeyText();
    const path = join(rig.directory, 'zone.master.key');
    const keys = { ...parseKeyFile(text, 'default', 'here'), masterKey: openMasterKey(path) };
    const first = rig.create('web-1');
    const second = rig.create('web-2');
    for (const { dataDirectory, cluster } of [first, second]) {
      writeKeyFile(dataDirectory, 'default', keys);
      await cluster.start();
    }
    const port = first.api.cluster().address.split(':').at(-1);
    await second.api.joinMembers(`${rig.host}:${port}`);
    await untilAllSee([first, second]);
    await second.cluster.stop();
    await vi.waitUntil(() => stateOf(first, second) === 'dead', WITHIN);

    const { incarnation } = first.api.member('web-2').metadata;
    const signedLeave = (keyPath: string) => {
      const { signature } = signLeftByMaster(
        second.nodeId,
        incarnation,
        readMasterKey(keyPath, ''),
      );
      return { incarnation, signature: Buffer.from(signature).toString('base64') };
    };
    const other = join(rig.directory, 'other.master.key');
    openMasterKey(other);
    await expect(first.api.expelMember('web-2', signedLeave(other))).rejects.toThrow(
      'not signed by the master',
    );
    expect(stateOf(first, second)).toBe('dead');
    await first.api.expelMember('web-2', signedLeave(path));
    expect(stateOf(first, second)).toBe('left');

    // A running member learns of its eviction and leaves.
    const third = rig.create('web-3');
    writeKeyFile(third.dataDirectory, 'default', keys);
    await third.cluster.start();
    await third.api.joinMembers(`${rig.host}:${port}`);
    await untilAllSee([first, third]);
    const { metadata } = first.api.member('web-3');
    const { signature } = signLeftByMaster(
      metadata.id,
      metadata.incarnation,
      readMasterKey(path, ''),
    );
    await first.api.expelMember(metadata.id, {
      incarnation: metadata.incarnation,
      signature: Buffer.from(signature).toString('base64'),
    });
    await vi.waitUntil(() => third.api.cluster().state === 'left', WITHIN);
    expect(third.api.cluster().reason).toContain('removed with the zone master key');
    expect(stateOf(first, third)).toBe('left');
  });

  test('a master key is created once, and an invalid one is rejected', () => {
    const path = join(rig.directory, 'zone.master.key');
    const made = openMasterKey(path);
    expect(openMasterKey(path)).toEqual(made);
    expect(() => readMasterKey(undefined, 'web-2')).toThrow('--master-key FILE');
    expect(() => readMasterKey(join(rig.directory, 'nothing'), 'web-2')).toThrow('cannot be read');
    writeFileSync(path, 'secret words');
    expect(() => openMasterKey(path)).toThrow(/is not a master key/);
    expect(() => readMasterKey(path, 'web-2')).toThrow(/is not a master key/);
    expect(() => readMasterKey(path, 'web-2')).not.toThrow('secret words');
  });
});

test('disabled gossip opens no sockets and reports its status', async () => {
  const off = await rig.start('web-1', { isEnabled: false });
  expect(off.api.cluster()).toMatchObject({ state: 'off', address: '' });
  expect(off.api.cluster().reason).toContain('gossip.enabled');
  expect(readdirSync(off.dataDirectory)).toEqual(['identity']);
});

test('a busy port is an error if configured, and falls back otherwise', async () => {
  const first = await rig.start('web-1');
  const [host = '', port] = first.api.cluster().address.split(':');
  const taken = await rig.start('web-2', { listen: { host, port: Number(port) } });
  expect(taken.api.cluster()).toMatchObject({ state: 'refused' });
  expect(taken.api.cluster().reason).toContain('cannot listen on');
  const free = await rig.start('web-3');
  expect(free.api.cluster().state).toBe('on');
});

test('a zone elects two relays and replaces one that dies', async () => {
  const { first, second, third } = await trio();
  const fourth = await rig.start('web-4', { seeds: [first.api.cluster().address], relay: 'never' });
  const all = [first, second, third, fourth];
  const relays = () =>
    first.api.members().filter(({ metadata, state }) => metadata.isRelay && state === 'alive');
  await vi.waitUntil(() => relays().length === 2, { timeout: 30_000, interval: 50 });
  expect(relays().map(({ metadata }) => metadata.name)).not.toContain('web-4');
  const [victim] = all.filter(
    (each) => each !== first && relays().some(({ metadata }) => metadata.id === each.nodeId),
  );
  await victim?.cluster.stop();
  await vi.waitUntil(
    () => relays().length === 2 && relays().every(({ metadata }) => metadata.id !== victim?.nodeId),
    { timeout: 30_000, interval: 50 },
  );
});
