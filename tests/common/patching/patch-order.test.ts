import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { admit, assignWaves, RoleMap, type RoleMembership } from '@/common/patching/patch-order';

function member(role: string, name: string, own: Partial<RoleMembership> = {}): RoleMembership {
  return { role, name, nodeId: name, needs: [], health: 'passing', isLive: true, ...own };
}

const turn = (nodeId: string, wave: number, state = 'waiting', isOut = false) =>
  ({ nodeId, name: nodeId, wave, state, isOut }) as Parameters<typeof admit>[3][number];

describe('role safety', () => {
  const role = (size: number, unhealthy: number) =>
    new RoleMap(
      Array.from({ length: size }, (_, at) =>
        member('a.b', `n${at}`, at >= size - unhealthy ? { health: 'failing' } : {}),
      ),
    );

  test.each([
    [2, 0, true],
    [2, 1, false],
    [3, 0, true],
    [3, 1, false],
    [4, 1, false],
    [5, 1, true],
    [5, 2, false],
    [20, 8, true],
    [20, 9, false],
  ])('a role of %i with %i unhealthy members can spare a host: %s', (size, unhealthy, isSafe) => {
    expect(role(size, unhealthy).risk('n0', new Set()) === undefined).toBe(isSafe);
  });

  test.each([
    [{ health: 'unknown' }, [], 'b is unknown'],
    [{ isLive: false }, [], 'b is unavailable'],
    [{}, ['b'], 'b is unavailable'],
  ] as const)('a peer with %j that is absent in %j does not count', (own, absent, text) => {
    const roles = new RoleMap([member('a.web', 'a'), member('a.web', 'b', own)]);
    expect(roles.risk('a', new Set(absent))).toContain(text);
  });

  test("the host's own failure does not prevent its update", () => {
    const roles = new RoleMap([member('a.web', 'a', { health: 'failing' }), member('a.web', 'b')]);
    expect(roles.risk('a', new Set())).toBeUndefined();
  });
});

test('waves have one canary, respect their size, and never join hosts that rely on each other', async () => {
  const roleSets = fc.array(fc.subarray(['x.web', 'x.db', 'x.mail']), {
    minLength: 1,
    maxLength: 25,
  });
  await fc.assert(
    fc.property(roleSets, fc.integer({ min: 1, max: 6 }), (sets, parallel) => {
      const ids = sets.map((_, at) => `n${at}`);
      const needs = (role: string) => (role === 'x.web' ? ['x.db'] : []);
      const roles = new RoleMap(
        sets.flatMap((set, at) => set.map((role) => member(role, ids[at], { needs: needs(role) }))),
      );
      const waves = assignWaves(ids, roles, parallel);
      expect([...waves.keys()].sort()).toEqual([...ids].sort());
      for (const wave of new Set(waves.values())) {
        const own = ids.flatMap((id, at) => (waves.get(id) === wave ? [sets[at]] : []));
        expect(own.length).toBeLessThanOrEqual(wave === 1 ? 1 : parallel);
        expect(own.filter((set) => set.includes('x.mail')).length).toBeLessThan(2);
        expect(
          own.filter((set) => set.includes('x.web') || set.includes('x.db')).length,
        ).toBeLessThan(2);
      }
      expect(waves.get('n0')).toBe(1);
    }),
  );
});

describe('admission', () => {
  const none = new RoleMap([]);
  const started = (...given: Parameters<typeof admit>) =>
    admit(...given).start.map(({ nodeId }) => nodeId);

  test('a wave waits for the previous one', () => {
    expect(started([turn('a', 1, 'verifying'), turn('b', 2)], { parallel: 3 }, none, [])).toEqual(
      [],
    );
  });

  test('hosts start together only after one has really been updated', () => {
    const rest = [turn('b', 2), turn('c', 2)];
    expect(started([turn('a', 1, 'current'), ...rest], { parallel: 2 }, none, [])).toEqual(['b']);
    expect(started([turn('a', 1, 'updated'), ...rest], { parallel: 2 }, none, [])).toEqual([
      'b',
      'c',
    ]);
  });

  test('a role that appeared after the preview still separates its members', () => {
    const roles = new RoleMap([member('a.web', 'b'), member('a.web', 'c')]);
    const hosts = [turn('a', 1, 'updated'), turn('b', 2), turn('c', 2)];
    expect(started(hosts, { parallel: 2 }, roles, [])).toEqual(['b']);
  });
});
