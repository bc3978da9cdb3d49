import { z } from 'zod';
import { agentResponse } from '@/common/protocol/agent-request';
import { signedSwitch } from '@/common/protocol/enforcement-config';
import { followedGroup } from '@/common/protocol/enrolled-members';
import { enrolmentRequest } from '@/common/protocol/enrolment';
import { fallbackLog } from '@/common/protocol/fallback-config';
import { agentAlertRequest } from '@/common/protocol/node-alerts';
import {
  packSubscription,
  packsApplied,
  packTextsRequest,
} from '@/common/protocol/pack-deployments';
import {
  type ConfigTopic,
  type ConfigTopics,
  type ConfigUpdate,
  configTopics,
} from '@/common/protocol/pushed-config';
import { announcement, report } from '@/common/protocol/report';
import {
  challengeRequest,
  newKeyProof,
  sessionProof,
  ticketConfirmation,
} from '@/common/protocol/session';
import { gossipSelf, zonesApplied } from '@/common/protocol/zone-config';
import { interleave, type Source } from '@/server/platform/live/interleave';
import type { AgentConnection } from './agent-connection';
import { agentProcedure, agentRouterOf, unauthenticatedProcedure } from './agent-trpc';

/** Streams the configuration of the subscribed topics until `signal` aborts. */
function configSubscription(
  connection: AgentConnection,
  { enforcement, desired, questions, zones, alerts, packs }: ConfigTopics,
  signal: AbortSignal,
): AsyncIterable<ConfigUpdate> {
  const sources: [ConfigTopic, Source<unknown>][] = [];
  if (enforcement) sources.push(['enforcement', (until) => connection.enforcement(until)]);
  if (desired) sources.push(['desired', (until) => connection.desired(until)]);
  if (questions) sources.push(['questions', (until) => connection.requests(until)]);
  if (zones) sources.push(['zones', (until) => connection.zones(zones, until)]);
  if (alerts) sources.push(['alerts', (until) => connection.alerts(until)]);
  if (packs) sources.push(['packs', (until) => connection.packs(packs, until)]);
  return interleave(sources, signal);
}

/** Omits `parseAsync`, which tRPC would prefer but zod does not compile. */
function compiled<Schema extends z.ZodType>(schema: Schema): Pick<Schema, 'parse' | 'safeParse'> {
  const { parse, safeParse } = z.compile(schema);
  return { parse, safeParse };
}

/** tRPC's types allow for a subscription without a signal; one on a socket always has its own. */
const NEVER = new AbortController().signal;

/** Agents before protocol 8 subscribe to each `orders` topic separately. */
const legacySubscriptions = {
  enforcement: agentProcedure.subscription(({ ctx, signal = NEVER }) =>
    ctx.connection.enforcement(signal),
  ),
  desired: agentProcedure.subscription(({ ctx, signal = NEVER }) => ctx.connection.desired(signal)),
  questions: agentProcedure.subscription(({ ctx, signal = NEVER }) =>
    ctx.connection.requests(signal),
  ),
  zones: agentProcedure
    .input(gossipSelf)
    .subscription(({ ctx, input, signal = NEVER }) => ctx.connection.zones(input, signal)),
  alerts: agentProcedure.subscription(({ ctx, signal = NEVER }) => ctx.connection.alerts(signal)),
  packs: agentProcedure
    .input(packSubscription.optional())
    .subscription(({ ctx, input, signal = NEVER }) => ctx.connection.packs(input, signal)),
};

/** The agent API, in session order. */
export const agentRouter = agentRouterOf({
  challenge: unauthenticatedProcedure
    .input(challengeRequest.optional())
    .query(({ ctx, input }) => ctx.connection.challenge(input)),

  enrol: unauthenticatedProcedure
    .input(enrolmentRequest)
    .mutation(({ ctx, input }) => ctx.connection.enrol(input)),

  open: unauthenticatedProcedure.input(sessionProof).mutation(async ({ ctx, input }) => {
    const opened = await ctx.connection.open(input);
    ctx.session.opened = opened.admission === 'active';
    return opened;
  }),

  confirm: agentProcedure
    .input(ticketConfirmation)
    .mutation(({ ctx, input }) => ctx.connection.confirm(input.ticket)),

  changeKey: agentProcedure
    .input(newKeyProof)
    .mutation(({ ctx, input }) => ctx.connection.changeKey(input)),

  retire: agentProcedure.mutation(({ ctx }) => ctx.connection.retire()),

  announce: agentProcedure
    .input(compiled(announcement))
    .mutation(({ ctx, input }) => ctx.connection.announce(input)),

  report: agentProcedure
    .input(compiled(report))
    .mutation(({ ctx, input }) => ctx.connection.report(input)),

  orders: agentProcedure
    .input(configTopics)
    .subscription(({ ctx, input, signal = NEVER }) =>
      configSubscription(ctx.connection, input, signal),
    ),

  ...legacySubscriptions,

  enrolledMembers: agentProcedure
    .input(z.strictObject({ group: followedGroup }))
    .subscription(({ ctx, input, signal = NEVER }) =>
      ctx.connection.enrolledMembers(input.group, signal),
    ),

  confirmZones: agentProcedure
    .input(zonesApplied)
    .mutation(({ ctx, input }) => ctx.connection.confirmZones(input)),

  alertsTold: agentProcedure
    .input(fallbackLog)
    .mutation(({ ctx, input }) => ctx.connection.reportNotifications(input.told)),

  askAlerts: agentProcedure
    .input(agentAlertRequest)
    .mutation(({ ctx, input }) => ctx.connection.askAlerts(input)),

  packTexts: agentProcedure
    .input(packTextsRequest)
    .query(({ ctx, input }) => ctx.connection.packTexts(input.hashes)),

  packsTaken: agentProcedure
    .input(packsApplied)
    .mutation(({ ctx, input }) => ctx.connection.reportAppliedPacks(input)),

  confirmSwitch: agentProcedure
    .input(signedSwitch)
    .mutation(({ ctx, input }) => ctx.connection.confirmSwitch(input)),

  answer: agentProcedure
    .input(z.strictObject({ given: agentResponse }))
    .mutation(({ ctx, input }) => ctx.connection.answer(input.given)),
});

export type AgentRouter = typeof agentRouter;
