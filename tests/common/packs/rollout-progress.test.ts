import { expect, test } from 'vitest';
import { rolloutPlan } from '@/common/packs/rollout';
import {
  evaluateRollout,
  isDue,
  type ObservedNode,
  type Rollout,
  release,
} from '@/common/packs/rollout-progress';
import { FakeClock } from '../../support/fake-clock';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const LOOK = 2 * SECOND;

/** A simulated fleet whose agents apply a deployment at the next poll. */
class Fleet {
  readonly clock = new FakeClock();
  readonly nodes = new Map<string, ObservedNode>();
  rollout: Rollout;

  constructor(size: number, plan: Parameters<typeof rolloutPlan.parse>[0] = {}) {
    for (let index = 0; index < size; index++) {
      const nodeId = `n${index}`;
      const zone = index % 2 === 0 ? 'zone:lyon' : 'zone:paris';
      this.nodes.set(nodeId, {
        ...{ nodeId, name: `web-${index}`, presence: 'here', revision: 4, refused: 0 },
        ...{ refusal: '', groups: new Set([zone]), signs: [] },
      });
    }
    this.rollout = {
      ...{ revision: 5, plan: rolloutPlan.parse(plan), state: 'running', reason: '' },
      ...{ wave: 0, heldMs: 0, lookedMs: this.clock.wallMs(), nodes: [] },
    };
  }

  change(nodeId: string, change: Partial<ObservedNode>): void {
    const node = this.nodes.get(nodeId);
    if (node !== undefined) this.nodes.set(nodeId, { ...node, ...change });
  }

  /** One server poll, which normally runs every two seconds. */
  async look(): Promise<void> {
    await this.clock.advance(LOOK);
    const nowMs = this.clock.wallMs();
    this.rollout = evaluateRollout(this.rollout, this.nodes, nowMs);
    if (isDue(this.rollout)) this.rollout = release(this.rollout, [...this.nodes.values()], nowMs);
    for (const { nodeId, state } of this.rollout.nodes) {
      const node = this.nodes.get(nodeId);
      if (state === 'handed' && node?.presence === 'here' && node.refused === 0) {
        this.change(nodeId, { revision: 5 });
      }
    }
  }

  async run(durationMs: number): Promise<void> {
    for (let passed = 0; passed < durationMs; passed += LOOK) await this.look();
  }

  /** The number of nodes that the rollout has reached. */
  get reached(): number {
    return this.rollout.nodes.length;
  }

  /** The only node of the first wave. */
  get first(): string {
    return this.rollout.nodes[0]?.nodeId ?? '';
  }
}

const bad = (key: string, rank = 0) => ({ key, rank, isSure: true, text: `${key} is critical` });

test('deploys to one node, a tenth, then the rest, each after five healthy minutes', async () => {
  const fleet = new Fleet(40);
  await fleet.look();
  expect(fleet.reached).toBe(1);
  await fleet.run(5 * MINUTE - LOOK);
  expect(fleet.reached).toBe(1);
  await fleet.run(3 * LOOK);
  expect(fleet.reached).toBe(5);
  await fleet.run(5 * MINUTE + 3 * LOOK);
  expect(fleet.reached).toBe(40);
  await fleet.run(5 * MINUTE + 3 * LOOK);
  expect(fleet.rollout).toMatchObject({ state: 'done', wave: 3 });
});

test('a failing check on the first node rolls back before other nodes get the revision', async () => {
  const fleet = new Fleet(40);
  await fleet.run(MINUTE);
  fleet.change(fleet.first, { signs: [bad('check:linux.memory')] });
  await fleet.look();
  expect(fleet.rollout).toMatchObject({
    state: 'undone',
    reason: expect.stringMatching(/^web-\d+: check:linux\.memory is critical$/),
  });
  expect(fleet.reached).toBe(1);
  const { rollout } = fleet;
  await fleet.run(MINUTE);
  expect(fleet.rollout).toEqual(rollout);
});

test('an existing problem is not attributed to the revision unless it worsens', async () => {
  const fleet = new Fleet(2);
  for (const nodeId of fleet.nodes.keys()) {
    fleet.change(nodeId, { signs: [bad('check:linux.disks', 1)] });
  }
  await fleet.run(6 * MINUTE);
  expect(fleet.reached).toBe(2);
  fleet.change(fleet.first, { signs: [bad('check:linux.disks', 0)] });
  await fleet.look();
  expect(fleet.rollout.state).toBe('undone');
});

test('an unconfirmed problem pauses the wave without resetting its observation time', async () => {
  const fleet = new Fleet(3, { holdMs: MINUTE });
  await fleet.run(50 * SECOND);
  const doubt = { ...bad('check:linux.load', 1), isSure: false, text: 'linux.load may be warning' };
  fleet.change(fleet.first, { signs: [doubt] });
  await fleet.run(10 * MINUTE);
  expect(fleet.rollout.reason).toMatch(/linux\.load may be warning/);
  expect(fleet.reached).toBe(1);
  fleet.change(fleet.first, { signs: [] });
  await fleet.look();
  expect(fleet.reached).toBe(2);
});

test('a node with pending changes is observed for the full period after applying them', async () => {
  const fleet = new Fleet(2, { holdMs: MINUTE, waves: ['1', 'all'] });
  await fleet.run(50 * SECOND);
  const ahead = { ...bad('rule:shop.site.text', 1), isSure: false, isAhead: true };
  fleet.change(fleet.first, { signs: [ahead] });
  await fleet.run(5 * MINUTE);
  fleet.change(fleet.first, { signs: [] });
  await fleet.run(50 * SECOND);
  expect(fleet.reached).toBe(1);
  await fleet.run(20 * SECOND);
  expect(fleet.reached).toBe(2);
});

test('a check without results, such as a passive one, delays a wave for ten minutes', async () => {
  const fleet = new Fleet(2, { holdMs: MINUTE, waves: ['1', 'all'] });
  await fleet.look();
  const pending = { ...bad('check:backup.nightly', 4), isSure: false };
  fleet.change(fleet.first, { signs: [pending] });
  await fleet.run(10 * MINUTE);
  expect(fleet.reached).toBe(1);
  await fleet.run(2 * MINUTE);
  expect(fleet.reached).toBe(2);
});

test.each([
  [
    'refuses it',
    { refused: 5, refusal: 'box/checks/a.yaml:2: no', revision: 4 },
    /rejected: .*a\.yaml/,
  ],
  [
    'stopped reporting after',
    { revision: 5, presence: 'gone' as const },
    /stopped reporting after/,
  ],
])('a node that %s triggers a rollback', async (_, change, reason) => {
  const fleet = new Fleet(10);
  await fleet.look();
  if (change.revision === 5) await fleet.look();
  fleet.change(fleet.first, change);
  await fleet.run(2 * LOOK);
  expect(fleet.rollout).toMatchObject({ state: 'undone', reason: expect.stringMatching(reason) });
});

test('a briefly full disk triggers no rollback', async () => {
  const fleet = new Fleet(1, { holdMs: MINUTE });
  const full = { revision: 4, refusal: 'no space left on device' };
  await fleet.look();
  for (let looks = 0; looks < 140; looks++) {
    fleet.change('n0', full);
    await fleet.look();
  }
  const reason = 'web-0: revision not applied yet: no space left on device';
  expect(fleet.rollout).toMatchObject({ state: 'running', reason });
  await fleet.look();
  expect(fleet.rollout.nodes).toMatchObject([{ state: 'taken' }]);
});

test('an agent without pack support is reported after five minutes', async () => {
  const fleet = new Fleet(1);
  fleet.change('n0', { refused: 1 });
  await fleet.run(5 * MINUTE);
  expect(fleet.rollout.state).toBe('running');
  await fleet.run(3 * LOOK);
  expect(fleet.rollout).toMatchObject({ state: 'undone', reason: /did not apply/ });
});

test('an offline node is queued, deploys on return and does not block indefinitely', async () => {
  const fleet = new Fleet(3, { waves: ['all'], holdMs: MINUTE, awayMs: 10 * MINUTE });
  fleet.change('n0', { presence: 'gone' });
  fleet.change('n1', { presence: 'gone' });
  await fleet.run(5 * MINUTE);
  expect(fleet.rollout).toMatchObject({ state: 'running', reason: /waiting for 2 offline/ });
  fleet.change('n0', { presence: 'here' });
  await fleet.run(10 * MINUTE);
  expect(fleet.rollout.state).toBe('done');
  const states = Object.fromEntries(fleet.rollout.nodes.map((node) => [node.nodeId, node.state]));
  expect(states).toEqual({ n0: 'taken', n1: 'expired', n2: 'taken' });
});

test('a rollout whose nodes all stay offline says that it tested nothing', async () => {
  const fleet = new Fleet(2, { waves: ['all'], holdMs: MINUTE, awayMs: 10 * MINUTE });
  for (const name of ['n0', 'n1']) fleet.change(name, { presence: 'gone' });
  await fleet.run(15 * MINUTE);
  expect(fleet.rollout.state).toBe('done');
  expect(fleet.rollout.reason).toMatch(/^ended untested, because every node stayed offline/);
});

test('server downtime does not count as observation time', async () => {
  const fleet = new Fleet(10);
  await fleet.run(MINUTE);
  fleet.clock.freeze(60 * MINUTE);
  await fleet.look();
  expect(fleet.reached).toBe(1);
  fleet.clock.jumpWall(-24 * 60 * MINUTE);
  await fleet.run(MINUTE);
  expect(fleet.reached).toBe(1);
});

test.each([60 * MINUTE, -24 * 60 * MINUTE])(
  'a notified node gets its full timeout despite %i ms of server downtime',
  async (jumpMs) => {
    const fleet = new Fleet(3, { waves: ['all'], holdMs: MINUTE });
    fleet.change('n0', { presence: 'gone' });
    // The server restarted before the others could fetch the revision; they report without it.
    await fleet.look();
    for (const nodeId of fleet.nodes.keys()) fleet.change(nodeId, { revision: 4 });
    fleet.clock.jumpWall(jumpMs);
    await fleet.look();
    expect(fleet.rollout).toMatchObject({ state: 'running', nodes: { length: 3 } });
    expect(fleet.rollout.nodes[0]?.state).toBe('queued');
    // A node that never applies it is still reported after five minutes.
    fleet.change('n1', { refused: 1, revision: 4 });
    await fleet.run(6 * MINUTE);
    expect(fleet.rollout).toMatchObject({ state: 'undone', reason: /did not apply/ });
  },
);

test('a paused rollout reaches no more nodes but still rolls back on failure', async () => {
  const fleet = new Fleet(10, { holdMs: MINUTE });
  await fleet.run(30 * SECOND);
  fleet.rollout = { ...fleet.rollout, state: 'paused', reason: 'paused by Ada' };
  await fleet.run(10 * MINUTE);
  expect(fleet.rollout).toMatchObject({ state: 'paused', reason: 'paused by Ada' });
  expect(fleet.reached).toBe(1);
  fleet.change(fleet.first, { signs: [bad('check:linux.memory')] });
  await fleet.look();
  expect(fleet.rollout.state).toBe('undone');
});

test('waves can be zones or groups, and unmatched nodes come last', async () => {
  const fleet = new Fleet(10, { waves: ['zone:lyon'], holdMs: MINUTE });
  await fleet.look();
  expect(fleet.rollout.nodes.map(({ nodeId }) => nodeId)).toEqual(['n0', 'n2', 'n4', 'n6', 'n8']);
  await fleet.run(MINUTE + 3 * LOOK);
  expect(fleet.reached).toBe(10);
});

test('a wave is a number, percentage, group set or all; other values are rejected with a position', () => {
  const given = rolloutPlan.safeParse({ waves: ['1', '10%', 'linux & !db', 'linux &'] });
  expect(given.error?.issues).toMatchObject([
    { path: ['waves', 3], message: /column 8: expected/ },
  ]);
});
