import { z } from 'zod';
import { alertsTold } from '@/common/protocol/alert-orders';
import { signedSwitch } from '@/common/protocol/enforcement-orders';
import { enrolmentRequest } from '@/common/protocol/enrolment';
import { agentAlertRequest } from '@/common/protocol/node-alerts';
import { ordersWanted } from '@/common/protocol/orders';
import { packsTaken, packsWanted, packTextsAsked } from '@/common/protocol/pack-orders';
import { questionAnswer } from '@/common/protocol/question';
import { announcement, report } from '@/common/protocol/report';
import {
  challengeRequest,
  newKeyProof,
  sessionProof,
  ticketConfirmation,
} from '@/common/protocol/session';
import { gossipSelf, zonesTaken } from '@/common/protocol/zone-orders';
import { agentProcedure, agentRouterOf, strangerProcedure } from './agent-trpc';
import { wantedOrders } from './wanted-orders';

/** Without `parseAsync`, which tRPC would prefer, and for which zod compiles nothing. */
const synchronousReport = { parse: report.parse, safeParse: report.safeParse };

/** tRPC's types allow for a subscription without a signal; one on a socket always has its own. */
const NEVER = new AbortController().signal;

/** Agents before protocol 8 follow each topic of `orders` by a subscription of its own. */
const ordersAlone = {
  enforcement: agentProcedure.subscription(({ ctx, signal = NEVER }) =>
    ctx.connection.enforcement(signal),
  ),
  desired: agentProcedure.subscription(({ ctx, signal = NEVER }) => ctx.connection.desired(signal)),
  questions: agentProcedure.subscription(({ ctx, signal = NEVER }) =>
    ctx.connection.questions(signal),
  ),
  zones: agentProcedure
    .input(gossipSelf)
    .subscription(({ ctx, input, signal = NEVER }) => ctx.connection.zones(input, signal)),
  alerts: agentProcedure.subscription(({ ctx, signal = NEVER }) => ctx.connection.alerts(signal)),
  packs: agentProcedure
    .input(packsWanted.optional())
    .subscription(({ ctx, input, signal = NEVER }) => ctx.connection.packs(input, signal)),
};

/** Everything that an agent may ask of the server, in the order of a session. */
export const agentRouter = agentRouterOf({
  challenge: strangerProcedure
    .input(challengeRequest.optional())
    .query(({ ctx, input }) => ctx.connection.challenge(input)),

  enrol: strangerProcedure
    .input(enrolmentRequest)
    .mutation(({ ctx, input }) => ctx.connection.enrol(input)),

  open: strangerProcedure.input(sessionProof).mutation(async ({ ctx, input }) => {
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

  announce: agentProcedure
    .input(announcement)
    .mutation(({ ctx, input }) => ctx.connection.announce(input)),

  report: agentProcedure
    .input(synchronousReport)
    .mutation(({ ctx, input }) => ctx.connection.report(input)),

  orders: agentProcedure
    .input(ordersWanted)
    .subscription(({ ctx, input, signal = NEVER }) => wantedOrders(ctx.connection, input, signal)),

  ...ordersAlone,

  confirmZones: agentProcedure
    .input(zonesTaken)
    .mutation(({ ctx, input }) => ctx.connection.confirmZones(input)),

  alertsTold: agentProcedure
    .input(alertsTold)
    .mutation(({ ctx, input }) => ctx.connection.alertsTold(input.told)),

  askAlerts: agentProcedure
    .input(agentAlertRequest)
    .mutation(({ ctx, input }) => ctx.connection.askAlerts(input)),

  packTexts: agentProcedure
    .input(packTextsAsked)
    .query(({ ctx, input }) => ctx.connection.packTexts(input.hashes)),

  packsTaken: agentProcedure
    .input(packsTaken)
    .mutation(({ ctx, input }) => ctx.connection.packsTaken(input)),

  confirmSwitch: agentProcedure
    .input(signedSwitch)
    .mutation(({ ctx, input }) => ctx.connection.confirmSwitch(input)),

  answer: agentProcedure
    .input(z.strictObject({ given: questionAnswer }))
    .mutation(({ ctx, input }) => ctx.connection.answer(input.given)),
});

export type AgentRouter = typeof agentRouter;
