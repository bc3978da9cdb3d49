import { describe, expect, test } from 'vitest';
import { factsOf, type Member, SmallZone } from './support/small-zone';
import { accusedNews, cardNews } from './support/test-broadcasts';
import { memberId, signedByMaster, TestKeys } from './support/test-keys';

async function zoneOf(names: readonly string[], zone = new SmallZone()) {
  const members: Member[] = [];
  for (const name of names) {
    const [seed] = members;
    members.push(await zone.add(name, seed === undefined ? {} : { seed }));
  }
  return { zone, members };
}

function changesOf({ gossip }: Member, name: string): string[] {
  return gossip
    .history()
    .filter((line) => line.name === name)
    .map(({ change }) => change);
}

describe('members find one another', () => {
  test('a newcomer that knows one seed is soon known by all, and knows all', async () => {
    const { members } = await zoneOf(['a', 'b', 'c', 'd', 'e']);
    for (const { gossip } of members) {
      expect(gossip.members().map(({ metadata, state }) => `${metadata.name} ${state}`)).toEqual(
        ['a', 'b', 'c', 'd', 'e'].map((name) => `${name} alive`),
      );
    }
    expect(new Set(members.map(({ gossip }) => gossip.digest())).size).toBe(1);
  });

  test('a member joins seeds that start later', async () => {
    const zone = new SmallZone();
    const early = zone.create('b');
    early.gossip.setSeeds(['10.0.0.a:6768']);
    early.gossip.start();
    await zone.clock.advance(60_000);
    const late = await zone.add('a');
    await zone.until(() => late.gossip.find('b')?.state === 'alive', 45_000);
    expect(early.gossip.find('a')?.state).toBe('alive');
  });

  test('join returns the member count or a failure reason', async () => {
    const { zone, members } = await zoneOf(['a', 'b']);
    const alone = await zone.add('c');
    const answers: unknown[] = [];
    alone.gossip.join('10.0.0.nobody:6768', (joined) => answers.push(joined));
    await zone.clock.advance(100);
    alone.gossip.join(members[0]?.address ?? '', (joined) => answers.push(joined));
    await zone.clock.advance(100);
    expect(answers).toEqual([
      { is: 'failed', reason: 'connection refused' },
      { is: 'joined', members: 3 },
    ]);
  });

  test('a join from another zone is rejected, and the joiner is informed', async () => {
    const { zone, members } = await zoneOf(['a', 'b']);
    const stranger = await zone.add('c', { facts: { zone: 'elsewhere' } });
    let answer: unknown;
    stranger.gossip.join(members[0]?.address ?? '', (joined) => {
      answer = joined;
    });
    await zone.clock.advance(1_000);
    expect(answer).toEqual({ is: 'failed', reason: 'the peer is in zone default' });
    expect(members[0]?.gossip.find('c')).toBeUndefined();
    expect(stranger.gossip.members()).toHaveLength(1);
  });

  test('two separate clusters merge through a seed', async () => {
    const { zone, members } = await zoneOf(['a', 'b']);
    const other = await zone.add('c');
    const fourth = await zone.add('d', { seed: other });
    expect(other.gossip.find('a')).toBeUndefined();
    fourth.gossip.setSeeds([members[0]?.address ?? '']);
    await zone.until(() => zone.opinions([...members, other], 'd')[1] === 'alive', 60_000);
    await zone.clock.advance(1_000);
    expect(zone.opinions(members, 'c')).toEqual(['alive', 'alive']);
    expect(zone.opinions([other, fourth], 'b')).toEqual(['alive', 'alive']);
  });

  test('a multi-megabyte member list is sent in responses of at most one megabyte', async () => {
    const zone = new SmallZone();
    const { members } = await zoneOf(['a'], zone);
    const groups = Array.from({ length: 150 }, (_, index) => `${index}-${'x'.repeat(20)}`);
    const broadcasts = Array.from({ length: 500 }, (_, index) => {
      const name = [...index.toString().padStart(3, '0')].map(
        (digit) => 'abcdefghij'[Number(digit)],
      );
      return cardNews(`x${name.join('')}`, { groups });
    });
    zone.inject(members[0] as Member, { kind: 'broadcasts', broadcasts });
    const joiner = await zone.add('b', { seed: members[0] as Member });
    expect(joiner.gossip.members().length).toBe(502);
    const asked = zone.requests.filter(({ request }) => request.kind !== 'ping');
    expect(asked.length).toBeGreaterThan(2);
    expect(asked.length).toBeLessThan(12);
  });

  test('metadata too large for a packet still propagates', async () => {
    const zone = new SmallZone();
    zone.broadcastBytesMax = 1_000;
    const { members } = await zoneOf(['a', 'b', 'c', 'd'], zone);
    const [first] = members;
    const groups = Array.from({ length: 100 }, (_, index) => `group-number-${index}`);
    first?.gossip.setFacts({ ...first.gossip.self.metadata, groups });
    await zone.clock.advance(3_000);
    const seen = members.map(({ gossip }) => gossip.find('a')?.metadata.groups.length);
    expect(seen).toEqual([100, 100, 100, 100]);
  });
});

describe('failure detection', () => {
  test('all members mark a killed agent dead within seconds, with several confirmations', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd', 'e']);
    const [victim, ...others] = members;
    if (victim === undefined) throw new Error('nobody');
    zone.kill(victim);
    const tookMs = await zone.until(
      () => zone.opinions(others, 'a').every((state) => state === 'dead'),
      10_000,
    );
    expect(tookMs).toBeLessThan(5_000);
    const view = others[0]?.gossip.find('a');
    const reporters = new Set(view?.accusations.map(({ accuser }) => accuser));
    expect(reporters.size).toBeGreaterThan(1);
    expect(view?.accusations.map(({ failure }) => failure)).toContain('refused');
    for (const other of others) expect(changesOf(other, 'b')).not.toContain('suspected');
  });

  test('an unresponsive host is marked dead, listing the indirect probers', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd']);
    const [victim, ...others] = members;
    zone.passes = (from, to) => from !== victim?.address && to !== victim?.address;
    await zone.until(() => zone.opinions(others, 'a').every((state) => state === 'dead'), 12_000);
    const [report] = others[0]?.gossip.find('a')?.accusations ?? [];
    expect(report?.failure).toBe('no-answer');
    expect(report?.helpers.length).toBeGreaterThan(0);
  });

  test('a member reachable only indirectly is not suspected', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd']);
    const cut = new Set([members[0]?.address, members[1]?.address]);
    zone.passes = (from, to) => !(cut.has(from) && cut.has(to));
    await zone.clock.advance(120_000);
    for (const member of members) {
      expect(member.gossip.history().map(({ change }) => change)).not.toContain('suspected');
    }
  });

  test('stream probes keep a member alive when datagrams are blocked', async () => {
    const zone = new SmallZone();
    const { members } = await zoneOf(['a', 'b'], zone);
    zone.streamsPass = () => true;
    zone.passes = () => false;
    await zone.clock.advance(60_000);
    expect(zone.opinions(members, 'a')).toEqual(['alive', 'alive']);
    expect(changesOf(members[1] as Member, 'a')).toEqual(['joined']);
  });

  test('all members see a partitioned member as alive after it returns', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd']);
    const [lost, ...others] = members as [Member, ...Member[]];
    zone.passes = (from, to) => from !== lost.address && to !== lost.address;
    await zone.until(() => zone.opinions(others, 'a').every((state) => state === 'dead'), 20_000);
    await zone.clock.advance(30_000);
    zone.passes = () => true;
    await zone.until(() => {
      const ofLost = zone.opinions(others, 'a');
      const byLost = ['b', 'c', 'd'].map((name) => lost.gossip.find(name)?.state);
      return [...ofLost, ...byLost].every((state) => state === 'alive');
    }, 60_000);
    expect(changesOf(others[0] as Member, 'a')).toEqual([
      'joined',
      'suspected',
      'died',
      'returned',
    ]);
  });

  test('an agent paused for seconds suspects nobody on resume', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    zone.clock.freeze(8_000);
    await zone.clock.advance(30_000);
    for (const member of members) {
      expect(member.gossip.history().map(({ change }) => change)).not.toContain('suspected');
    }
  });

  test('a wall clock jump does not affect failure detection', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    zone.clock.jumpWall(-7_200_000);
    await zone.clock.advance(60_000);
    zone.clock.jumpWall(400 * 86_400_000);
    await zone.clock.advance(120_000);
    for (const { gossip } of members) {
      expect(gossip.members().map(({ state }) => state)).toEqual(['alive', 'alive', 'alive']);
    }
  });
});

describe('untrusted messages', () => {
  const accusedBy = (reporter: string, subject: string, incarnation: number) => {
    const report = {
      subject: memberId(subject),
      incarnation,
      accuser: memberId(reporter),
      atMs: 0,
      failure: 'no-answer' as const,
      helpers: [],
    };
    const unsigned = { kind: 'accused', report } as const;
    return { ...unsigned, signature: new TestKeys(reporter).sign(unsigned) };
  };

  test('one malicious member of three cannot get another declared dead', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [, victim, judge] = members as [Member, Member, Member];
    // The victim never receives the suspicion, so it cannot refute.
    for (let round = 0; round < 60; round++) {
      const incarnation = judge.gossip.find('b')?.metadata.incarnation ?? 0;
      zone.inject(judge, { kind: 'broadcasts', broadcasts: [accusedBy('a', 'b', incarnation)] });
      await zone.clock.advance(1_000);
    }
    expect(changesOf(judge, 'b')).toContain('suspected');
    expect(changesOf(judge, 'b')).not.toContain('died');
    expect(victim.gossip.counters.refuted).toBeGreaterThan(0);
  });

  test('a forged suspicion is ignored', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const judge = members[2] as Member;
    const forged = accusedBy('a', 'b', judge.gossip.find('b')?.metadata.incarnation ?? 0);
    const broadcast = { ...forged, signature: new TestKeys('c').sign(forged) };
    zone.inject(judge, { kind: 'broadcasts', broadcasts: [broadcast] });
    await zone.clock.advance(100);
    expect(judge.gossip.find('b')?.state).toBe('alive');
    expect(judge.gossip.counters.dropped.signature).toBe(1);
  });

  test('a constantly suspected member refutes and keeps probing others', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd', 'e']);
    const [suspected] = members as [Member];
    const probesWhile = async (reporter: string, signer: string) => {
      const { counters, self } = suspected.gossip;
      const [probes, { incarnation }] = [counters.probes, self.metadata];
      for (let round = 0; round < 100; round++) {
        const told = accusedBy(reporter, 'a', suspected.gossip.self.metadata.incarnation);
        const broadcast = { ...told, signature: new TestKeys(signer).sign(told) };
        zone.inject(suspected, { kind: 'broadcasts', broadcasts: [broadcast] });
        await zone.clock.advance(600);
      }
      expect(suspected.gossip.self.metadata.incarnation).toBe(incarnation + 100);
      return counters.probes - probes;
    };
    expect(await probesWhile('nobody', 'nobody')).toBeGreaterThan(55);
    expect(await probesWhile('b', 'e')).toBeGreaterThan(55);
    expect(await probesWhile('b', 'b')).toBeGreaterThan(40);
  });

  test('metadata or a leave signed by another member is rejected', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [, , judge] = members as [Member, Member, Member];
    const metadata = judge.gossip.find('b')?.metadata;
    if (metadata === undefined) throw new Error('b is not known');
    const forged = {
      kind: 'alive',
      metadata: { ...metadata, incarnation: 99, name: 'forged' },
      lineage: new TestKeys('b').lineage,
    } as const;
    const left = { kind: 'left', id: metadata.id, incarnation: 99, by: 'itself' } as const;
    const thief = new TestKeys('a');
    const broadcasts = [
      { ...forged, signature: thief.sign(forged) },
      { ...left, signature: thief.sign(left) },
    ];
    zone.inject(judge, { kind: 'broadcasts', broadcasts });
    await zone.clock.advance(100);
    expect(judge.gossip.find('b')).toMatchObject({ state: 'alive', metadata: { name: 'b' } });
    expect(judge.gossip.counters.dropped.signature).toBe(2);
  });

  test('a second-hand report does not count as a suspicion', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const judge = members[2] as Member;
    zone.inject(judge, { kind: 'broadcasts', broadcasts: [accusedNews('a', 'b', 'told')] });
    expect(judge.gossip.find('b')?.state).toBe('alive');
    expect(judge.gossip.counters.dropped.accuser).toBe(1);
  });

  test('suspicions from a dead member are ignored', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [dead, , judge] = members as [Member, Member, Member];
    zone.kill(dead);
    await zone.until(() => judge.gossip.find('a')?.state === 'dead', 10_000);
    const incarnation = judge.gossip.find('b')?.metadata.incarnation ?? 0;
    zone.inject(judge, { kind: 'broadcasts', broadcasts: [accusedBy('a', 'b', incarnation)] });
    expect(judge.gossip.find('b')?.state).toBe('alive');
    expect(judge.gossip.counters.dropped.accuser).toBe(1);
  });

  test('suspicions from one member are limited to thirty a minute and a few at a time', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd', 'e', 'f']);
    const judge = members[5] as Member;
    zone.passes = () => false;
    const broadcasts = ['b', 'c', 'd', 'e'].map((name) =>
      accusedBy('a', name, judge.gossip.find(name)?.metadata.incarnation ?? 0),
    );
    zone.inject(judge, { kind: 'broadcasts', broadcasts });
    expect(judge.gossip.counters.dropped.accuser).toBe(1);
    expect(zone.opinions([judge], 'd')).toEqual(['suspect']);
    expect(zone.opinions([judge], 'e')).toEqual(['alive']);
  });
});

describe('leaving and rejoining', () => {
  test('a leave reaches all members within a second and is not a death', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd', 'e']);
    const [leaver, ...others] = members as [Member, ...Member[]];
    let isTold = false;
    leaver.gossip.leave(() => {
      isTold = true;
    });
    await zone.until(() => zone.opinions(others, 'a').every((state) => state === 'left'), 1_000);
    await zone.clock.advance(2_000);
    expect(isTold).toBe(true);
    const before = zone.packets.length;
    await zone.clock.advance(60_000);
    expect(zone.packets.slice(before).filter(({ from }) => from === leaver.address)).toEqual([]);
    expect(zone.opinions(others, 'a')).toEqual(['left', 'left', 'left', 'left']);
    expect(changesOf(others[0] as Member, 'a')).toEqual(['joined', 'left']);
  });

  test('a member that left while an agent was stopped is not marked dead', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [stopped, leaver] = members as [Member, Member];
    stopped.gossip.stop();
    leaver.gossip.leave(() => {});
    await zone.clock.advance(30_000);
    const again = await zone.add('a', { snapshot: stopped.store.snapshot });
    await zone.clock.advance(10_000);
    expect(again.gossip.find('b')?.state).toBe('left');
  });

  test('a member that left rejoins on restart', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [leaver, ...others] = members as [Member, Member, Member];
    leaver.gossip.leave(() => {});
    await zone.clock.advance(3_000);
    await zone.add('a', { snapshot: leaver.store.snapshot });
    await zone.clock.advance(2_000);
    expect(zone.opinions(others, 'a')).toEqual(['alive', 'alive']);
  });

  test('incarnations persist across restarts, or recover by refutation without their file', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [first, ...others] = members as [Member, Member, Member];
    for (let round = 0; round < 5; round++) {
      first.gossip.setFacts({ ...first.gossip.self.metadata, name: `a${round}` });
    }
    await zone.clock.advance(6_000);
    first.gossip.stop();
    const again = await zone.add('a', { snapshot: first.store.snapshot });
    expect(again.gossip.self.metadata.incarnation).toBeGreaterThan(5);
    await zone.clock.advance(1_000);
    again.gossip.stop();
    const bare = await zone.add('a', { seed: others[0] });
    await zone.clock.advance(2_000);
    expect(bare.gossip.self.metadata.incarnation).toBeGreaterThan(6);
    expect(others[1]?.gossip.find('a')?.metadata.bootEpochMs).toBe(
      bare.gossip.self.metadata.bootEpochMs,
    );
  });

  test('a fully stopped zone reconverges without seeds', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    for (const { gossip } of members) gossip.stop();
    await zone.clock.advance(3_600_000);
    const again = ['a', 'b', 'c'].map((name, index) =>
      zone.create(name, { snapshot: members[index]?.store.snapshot }),
    );
    for (const { gossip } of again) gossip.start();
    await zone.until(
      () => again.every(({ gossip }) => gossip.members().every(({ state }) => state === 'alive')),
      15_000,
    );
    expect(again[0]?.gossip.members().length).toBe(3);
    expect(changesOf(again[0] as Member, 'b')).toEqual(['joined']);
  });

  test('dead and departed members are removed after their retention period', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [dead, leaver, rest] = members as [Member, Member, Member];
    zone.kill(dead);
    leaver.gossip.leave(() => {});
    await zone.clock.advance(30_000);
    expect(zone.opinions([rest], 'a')).toEqual(['dead']);
    const config = { deadKeptMs: 120_000, leftKeptMs: 240_000 };
    rest.gossip.stop();
    const again = await zone.add('c', { snapshot: rest.store.snapshot, config });
    await zone.clock.advance(200_000);
    expect(zone.opinions([again], 'a')).toEqual([undefined]);
    expect(zone.opinions([again], 'b')).toEqual(['left']);
    await zone.clock.advance(120_000);
    expect(zone.opinions([again], 'b')).toEqual([undefined]);
  });

  test('the zone master key evicts a member', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [one, evicted, third] = members as [Member, Member, Member];
    const incarnation = one.gossip.find('b')?.metadata.incarnation ?? 0;
    expect(one.gossip.submit(signedByMaster(memberId('b'), incarnation))).toBe(true);
    await zone.clock.advance(2_000);
    expect(zone.opinions([one, third], 'b')).toEqual(['left', 'left']);
    expect(evicted.gossip.self.state).toBe('left');
    const before = zone.packets.length;
    await zone.clock.advance(30_000);
    expect(zone.packets.slice(before).filter(({ from }) => from === evicted.address)).toEqual([]);
  });

  test('the master key also evicts a member that died before this agent started', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [one, dead, third] = members as [Member, Member, Member];
    zone.kill(dead);
    await zone.until(() => zone.opinions([one, third], 'b').every((s) => s === 'dead'), 20_000);
    one.gossip.stop();
    const again = await zone.add('a', { snapshot: one.store.snapshot });
    const { incarnation } = again.gossip.find('b')?.metadata ?? { incarnation: -1 };
    expect(again.gossip.submit(signedByMaster(memberId('b'), incarnation))).toBe(true);
    await zone.clock.advance(2_000);
    expect(zone.opinions([again, third], 'b')).toEqual(['left', 'left']);
  });

  test('a member that missed its eviction is informed on its next message', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [one, evicted] = members as [Member, Member];
    zone.passes = (_, to) => to !== evicted.address;
    zone.streamsPass = () => false;
    const incarnation = one.gossip.find('b')?.metadata.incarnation ?? 0;
    one.gossip.submit(signedByMaster(memberId('b'), incarnation));
    await zone.clock.advance(2_000);
    expect(evicted.gossip.self.state).toBe('alive');
    zone.passes = () => true;
    await zone.until(() => evicted.gossip.self.state === 'left', 3_000);
  });
});

describe('two agents with one key', () => {
  test('the older run stops gossiping and reports it; the newer continues', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [older, ...others] = members as [Member, Member, Member];
    const later = await zone.add('a', {
      address: '10.0.0.copy:6768',
      snapshot: older.store.snapshot,
      seed: others[0],
    });
    await zone.clock.advance(10_000);
    const twice = older.gossip.history().find(({ change }) => change === 'twice');
    expect(twice?.detail).toContain('10.0.0.copy:6768');
    expect(older.log.lines.some(({ level }) => level === 'error')).toBe(true);
    expect(others.map(({ gossip }) => gossip.find('a')?.metadata.addresses)).toEqual([
      ['10.0.0.copy:6768'],
      ['10.0.0.copy:6768'],
    ]);
    expect(later.gossip.self.state).toBe('alive');
  });

  test('two agents resumed from one image redraw until one is newer', async () => {
    const { zone, members } = await zoneOf(['b', 'c']);
    const [seed] = members;
    if (seed === undefined) throw new Error('nobody');
    const epochMs = zone.clock.wallMs();
    const one = await zone.add('a', { seed, epochMs });
    const two = await zone.add('a', { seed, epochMs, address: '10.0.0.copy:6768' });
    // The clone detects its new address.
    two.gossip.setFacts({ ...factsOf('a', two.address), name: 'a copy' });
    await zone.clock.advance(60_000);
    const isSilent = [one, two].map(({ gossip }) =>
      gossip.history().some(({ change }) => change === 'twice'),
    );
    expect(isSilent.toSorted()).toEqual([false, true]);
    const survivor = isSilent[0] ? two : one;
    expect(zone.opinions(members, memberId('a'))).toEqual(['alive', 'alive']);
    expect(seed.gossip.find(memberId('a'))?.metadata.addresses).toEqual([survivor.address]);
  });

  test('a newer run that only refuses the older one still counts as present', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c']);
    const [older, seed] = members as [Member, Member, Member];
    zone.declines = (from, to) => from === older.address && to === '10.0.0.copy:6768';
    await zone.add('a', { address: '10.0.0.copy:6768', snapshot: older.store.snapshot, seed });
    await zone.clock.advance(60_000);
    expect(older.gossip.history().map(({ change }) => change)).toContain('twice');
    expect(zone.opinions(members.slice(1), 'a')).toEqual(['alive', 'alive']);
  });

  test('a clock that was ahead at the previous start does not stop an agent', async () => {
    const { zone, members } = await zoneOf(['b', 'c']);
    const [seed] = members;
    if (seed === undefined) throw new Error('nobody');
    const ahead = await zone.add('a', { seed, epochMs: zone.clock.wallMs() + 86_400_000 });
    zone.kill(ahead);
    zone.passes = () => true;
    zone.streamsPass = () => true;
    ahead.gossip.stop();
    const again = await zone.add('a', { seed, address: '10.0.0.moved:6768' });
    await zone.clock.advance(10_000);
    expect(again.gossip.history().map(({ change }) => change)).not.toContain('twice');
    expect(seed.gossip.find('a')?.metadata.addresses).toEqual(['10.0.0.moved:6768']);
  });
});

describe('events', () => {
  test('an event is delivered once to every member, including a late joiner', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd']);
    const heard: string[] = [];
    for (const { gossip } of members) gossip.onEvent(({ payload }) => heard.push(payload));
    members[0]?.gossip.sendEvent('deploy', 'v2');
    await zone.clock.advance(2_000);
    expect(heard).toEqual(['v2', 'v2', 'v2', 'v2']);
    const late = await zone.add('e', { seed: members[1] as Member });
    expect(late.gossip.events()).toMatchObject([{ type: 'deploy', payload: 'v2' }]);
  });

  test.each(['left', 'died'])(
    'a late joiner receives an event although its sender %s',
    async (how) => {
      const { zone, members } = await zoneOf(['a', 'b', 'c']);
      const [sender, ...others] = members as [Member, Member, Member];
      sender.gossip.sendEvent('deploy', 'v2');
      await zone.clock.advance(1_000);
      if (how === 'left') sender.gossip.leave(() => {});
      else zone.kill(sender);
      const gone = how === 'left' ? 'left' : 'dead';
      await zone.until(() => zone.opinions(others, 'a').every((state) => state === gone), 20_000);
      const late = await zone.add('d', { seed: others[0] });
      expect(late.gossip.events()).toMatchObject([{ type: 'deploy', payload: 'v2' }]);
      expect(late.gossip.find('a')?.state).not.toBe('alive');
    },
  );

  test('events expire after 15 minutes and are not rebroadcast', async () => {
    const { zone, members } = await zoneOf(['a', 'b']);
    members[0]?.gossip.sendEvent('deploy', 'v2');
    await zone.clock.advance(840_000);
    const late = await zone.add('c', { seed: members[0] as Member });
    expect(late.gossip.events().length).toBe(1);
    await zone.clock.advance(120_000);
    expect(members.map(({ gossip }) => gossip.events().length)).toEqual([0, 0]);
  });

  test('members that join one after the other keep no event alive', async () => {
    const { zone, members } = await zoneOf(['a', 'b']);
    const [sender, hearer] = members as [Member, Member];
    const heard: string[] = [];
    hearer.gossip.onEvent(({ payload }) => heard.push(payload));
    sender.gossip.sendEvent('deploy', 'v2');
    let last = sender;
    for (const name of ['c', 'd', 'e', 'f']) {
      await zone.clock.advance(600_000);
      last = await zone.add(name, { seed: last });
    }
    expect([heard, last.gossip.events()]).toEqual([['v2'], []]);
  });

  test('invalid or excess events are rejected with a message', async () => {
    const { members } = await zoneOf(['a']);
    const { gossip } = members[0] as Member;
    expect(() => gossip.sendEvent('no spaces', '')).toThrow('Invalid event: type');
    expect(() => gossip.sendEvent('deploy', 'x'.repeat(513))).toThrow(
      'expected 512 characters at most',
    );
    for (let count = 0; count < 30; count++) gossip.sendEvent('deploy', String(count));
    expect(() => gossip.sendEvent('deploy', 'again')).toThrow('30 events within a minute');
  });
});

describe('idle behaviour', () => {
  test('an idle zone sends one ping and ack per member per second, and no broadcasts', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd', 'e']);
    await zone.clock.advance(10_000);
    const before = zone.packets.length;
    await zone.clock.advance(60_000);
    const sent = zone.packets.slice(before);
    expect(sent.length / 60 / members.length).toBeLessThan(2.1);
    expect(sent.filter(({ packet }) => packet.broadcasts.length > 0)).toEqual([]);
  });

  test('a stopped agent sends no requests or responses', async () => {
    const { zone, members } = await zoneOf(['a', 'b']);
    members[0]?.gossip.stop();
    await zone.clock.advance(5_000);
    const before = zone.packets.length;
    await zone.clock.advance(60_000);
    const own = zone.packets.slice(before).filter(({ from }) => from === members[0]?.address);
    expect(own).toEqual([]);
  });

  test('a stopped agent does not declare its suspects dead', async () => {
    const { zone, members } = await zoneOf(['a', 'b', 'c', 'd', 'e']);
    const [stopped, killed] = [members[0] as Member, members[4] as Member];
    zone.kill(killed);
    await zone.until(() => stopped.gossip.find('e')?.state === 'suspect', 15_000);
    stopped.gossip.stop();
    const { snapshot } = stopped.store;
    await zone.clock.advance(60_000);
    expect(changesOf(stopped, 'e')).not.toContain('died');
    // The file may belong to another run by then.
    expect(stopped.store.snapshot).toBe(snapshot);
  });
});
