import { z } from 'zod';
import type { DesiredState } from '@/common/domain/desired-state';
import { type AlertOrders, alertsTold } from '@/common/protocol/alert-orders';
import { type EnforcementOrders, signedSwitch } from '@/common/protocol/enforcement-orders';
import { enrolmentRequest } from '@/common/protocol/enrolment';
import { agentAlertRequest } from '@/common/protocol/node-alerts';
import {
  type PackOrders,
  packsTaken,
  packsWanted,
  packTextsAsked,
} from '@/common/protocol/pack-orders';
import { type AskedQuestion, questionAnswer } from '@/common/protocol/question';
import { announcement, report } from '@/common/protocol/report';
import {
  challengeRequest,
  newKeyProof,
  sessionProof,
  ticketConfirmation,
} from '@/common/protocol/session';
import { gossipSelf, type ZoneOrders, zonesTaken } from '@/common/protocol/zone-orders';
import { agentProcedure, agentRouterOf, strangerProcedure } from './agent-trpc';

/** Without `parseAsync`, which tRPC would prefer, and for which zod compiles nothing. */
const synchronousReport = { parse: report.parse, safeParse: report.safeParse };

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

  desired: agentProcedure.subscription(async function* ({
    ctx,
    signal,
  }): AsyncGenerator<DesiredState> {
    yield* ctx.connection.desired(signal ?? new AbortController().signal);
  }),

  zones: agentProcedure.input(gossipSelf).subscription(async function* ({
    ctx,
    input,
    signal,
  }): AsyncGenerator<ZoneOrders> {
    yield* ctx.connection.zones(input, signal ?? new AbortController().signal);
  }),

  confirmZones: agentProcedure
    .input(zonesTaken)
    .mutation(({ ctx, input }) => ctx.connection.confirmZones(input)),

  questions: agentProcedure.subscription(async function* ({
    ctx,
    signal,
  }): AsyncGenerator<AskedQuestion> {
    yield* ctx.connection.questions(signal ?? new AbortController().signal);
  }),

  alerts: agentProcedure.subscription(async function* ({
    ctx,
    signal,
  }): AsyncGenerator<AlertOrders> {
    yield* ctx.connection.alerts(signal ?? new AbortController().signal);
  }),

  alertsTold: agentProcedure
    .input(alertsTold)
    .mutation(({ ctx, input }) => ctx.connection.alertsTold(input.told)),

  askAlerts: agentProcedure
    .input(agentAlertRequest)
    .mutation(({ ctx, input }) => ctx.connection.askAlerts(input)),

  packs: agentProcedure.input(packsWanted.optional()).subscription(async function* ({
    ctx,
    input,
    signal,
  }): AsyncGenerator<PackOrders> {
    yield* ctx.connection.packs(input, signal ?? new AbortController().signal);
  }),

  packTexts: agentProcedure
    .input(packTextsAsked)
    .query(({ ctx, input }) => ctx.connection.packTexts(input.hashes)),

  packsTaken: agentProcedure
    .input(packsTaken)
    .mutation(({ ctx, input }) => ctx.connection.packsTaken(input)),

  enforcement: agentProcedure.subscription(async function* ({
    ctx,
    signal,
  }): AsyncGenerator<EnforcementOrders> {
    yield* ctx.connection.enforcement(signal ?? new AbortController().signal);
  }),

  confirmSwitch: agentProcedure
    .input(signedSwitch)
    .mutation(({ ctx, input }) => ctx.connection.confirmSwitch(input)),

  answer: agentProcedure
    .input(z.strictObject({ given: questionAnswer }))
    .mutation(({ ctx, input }) => ctx.connection.answer(input.given)),
});

export type AgentRouter = typeof agentRouter;
