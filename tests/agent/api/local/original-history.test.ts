import { expect, test } from 'vitest';
import type { LocalApi } from '@/agent/api/local/local-api';
import { ORIGINAL_CLUSTER_ROUTES } from '@/agent/api/local/original-cluster-routes';
import type { MemberChange } from '@/common/fleet/member';
import { memberId } from '../../cluster/gossip/support/test-keys';

const [id, name] = [memberId('web'), 'web'];

function told(...changes: readonly (readonly [MemberChange['change'], string])[]) {
  const path = '/agent/members/history';
  const route = ORIGINAL_CLUSTER_ROUTES.find((each) => each.path.test(path));
  const line = { id, name, zone: 'default', incarnation: 1, accusations: [] };
  const memberHistory = () =>
    changes.map(([change, detail]) => ({ ...line, atMs: 5_000, change, detail }));
  return route?.answer(
    { memberHistory } as Partial<LocalApi> as LocalApi,
    '',
    '',
    new URLSearchParams(),
  );
}

test('history in the original format includes groups and members that rejoin', () => {
  const node = { name, display_name: name, uuid: id };
  const answer = told(
    ['returned', 'left → alive'],
    ['returned', 'dead → alive'],
    ['groups-changed', '+big-db, -linux'],
    ['renamed', 'a → web'],
  );
  expect(answer).toEqual([
    {
      date: 5,
      entries: [
        { type: 'node-state-change', ...node, old_state: 'leave', state: 'alive' },
        { type: 'node-state-change', ...node, old_state: 'dead', state: 'alive' },
        { type: 'group-add', ...node, group: 'big-db' },
        { type: 'group-remove', ...node, group: 'linux' },
      ],
    },
  ]);
});
