import { z } from 'zod';
import { originalNode } from '@/agent/cluster/original-node';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { memberId } from '@/common/fleet/member';
import type { LocalApi } from './local-api';
import { type Handlers, type Route, routesOf } from './route';

const bootstrap = z.object({ voters: z.array(z.string()) });

const raft = (api: LocalApi) => api.modules().get('raft');

/** An ID needs no lookup, so a voter that gossip has forgotten can be removed. */
const idOf = (api: LocalApi, node: string) =>
  memberId.safeParse(node).data ?? api.member(node).metadata.id;

export const RAFT_HANDLERS = {
  raft: (api) => raft(api).state(),
  async bootstrapRaft(api, _name, body) {
    const voters = bootstrap.safeParse(parseJson(body)).data?.voters;
    if (voters === undefined) throw new AppError('INVALID', 'Expected {"voters": [NODE, …]}.');
    await raft(api).bootstrap(voters.map((node) => idOf(api, node)));
    return null;
  },
  async recoverRaft(api) {
    await raft(api).recover();
    return null;
  },
  async addVoter(api, node) {
    await raft(api).changeVoter('add', idOf(api, node));
    return null;
  },
  async removeVoter(api, node) {
    await raft(api).changeVoter('remove', idOf(api, node));
    return null;
  },
  lock: (api, _name, body) => raft(api).lock(parseJson(body)),
} satisfies Handlers<'raft'>;

export const RAFT_ROUTES: readonly Route[] = [
  ...routesOf('raft', RAFT_HANDLERS),
  {
    method: 'GET',
    path: /^\/raft\/state$/,
    async answer(api) {
      const { state, leader, voters } = await raft(api).state();
      return {
        state,
        leader: leader && originalNode(api.member(leader.id)),
        nb_nodes: voters.length,
      };
    },
  },
];
