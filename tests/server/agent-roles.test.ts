import { expect, test } from 'vitest';
import { z } from 'zod';
import { agentAlertRequest } from '@/common/protocol/node-alerts';
import { agentRouter } from '@/server/ingest/agent-router';
import type { AgentContext } from '@/server/ingest/agent-trpc';
import { createCallerFactory } from '@/server/platform/trpc/init';
import { outcomeOf, proceduresOf, tripwire } from './roles-rig';

/** `stranger`: available before authentication, and only for authenticating. */
const AGENT_DEMANDS: Readonly<Record<string, 'stranger' | 'agent'>> = {
  alerts: 'agent',
  alertsTold: 'agent',
  announce: 'agent',
  answer: 'agent',
  askAlerts: 'agent',
  challenge: 'stranger',
  changeKey: 'agent',
  confirm: 'agent',
  confirmSwitch: 'agent',
  confirmZones: 'agent',
  desired: 'agent',
  enforcement: 'agent',
  enrol: 'stranger',
  enrolledMembers: 'agent',
  open: 'stranger',
  orders: 'agent',
  packTexts: 'agent',
  packs: 'agent',
  packsTaken: 'agent',
  questions: 'agent',
  report: 'agent',
  retire: 'agent',
  zones: 'agent',
};
const agentProcedures = proceduresOf(agentRouter);
const connection = tripwire<AgentContext['connection']>();
const caller = createCallerFactory as unknown as (
  router: typeof agentRouter,
) => (context: AgentContext) => Record<string, (input: unknown) => Promise<unknown>>;

test('agents have the procedures that this file lists', () => {
  expect(agentProcedures.map(([path]) => path).sort()).toEqual(Object.keys(AGENT_DEMANDS));
});

test.each([
  ['nobody', false],
  ['an agent with a session', true],
])('%s has the access listed in the table', async (_who, opened) => {
  for (const [path] of agentProcedures) {
    const api = caller(agentRouter)({ connection, session: { opened, subscriptions: 0 } });
    const outcome = await outcomeOf(async () => api[path]?.({ nonsense: true }));
    const isIn = opened || AGENT_DEMANDS[path] === 'stranger';
    expect([path, outcome]).toEqual([path, isIn ? 'let in' : 'FORBIDDEN']);
  }
});

const HANDED: unknown = agentAlertRequest.options.at(-1);
const FOREIGN = { nodeId: 'b', id: 'b', publicKeyOf: 'b' };

test.each(agentProcedures)(
  '%s takes the node from the session and cannot target another',
  (path, one) => {
    // Here the ID refers to a silence, which is found only if the node created it.
    const { id, ...rest } = FOREIGN;
    const foreign = path === 'askAlerts' ? rest : { id, ...rest };
    const { inputs } = one._def;
    const forms = inputs.flatMap((input) =>
      input instanceof z.ZodDiscriminatedUnion
        ? (input.options as unknown as typeof inputs)
        : input,
    );
    for (const form of forms) {
      // Zone notifiers forward the requests of a stale node, see `maySpeakFor`.
      if (form === HANDED) continue;
      const { error } = form.safeParse(foreign);
      const strange = error?.issues.flatMap(({ keys }) => keys ?? []) ?? [];
      expect(strange).toEqual(expect.arrayContaining(Object.keys(foreign)));
    }
  },
);
