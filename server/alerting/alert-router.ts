import { z } from 'zod';
import {
  acknowledgeRequest,
  backtestRequest,
  incidentHistoryQuery,
  incidentId,
  noiseQuery,
  noteRequest,
} from '@/common/alerting/alert-query';
import { operatorProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';
import { incidentQueryInput } from './input-aliases';

const numbered = z.strictObject({ id: incidentId });

export const alertRouter = router({
  /** List open alerts, most severe first, then newest. */
  list: viewerProcedure
    .input(incidentQueryInput)
    .query(({ ctx, input }) => ctx.services.alerts.list(input)),

  /** Count open alerts, checks, monitors and metric rules by state. */
  summary: viewerProcedure.query(({ ctx }) => ctx.services.summary.get()),

  /** Get an alert with its subjects, events, notifications and related changes. */
  one: viewerProcedure.input(numbered).query(({ ctx, input }) => ctx.services.alerts.one(input.id)),

  /** List resolved alerts, most recently resolved first. */
  history: viewerProcedure
    .input(incidentHistoryQuery)
    .query(({ ctx, input }) => ctx.services.alerts.history(input)),

  /** Show what the new alerts of an upgraded installation would have sent. Null once `silences.end` has enabled them. */
  recorded: viewerProcedure.query(({ ctx }) => ctx.services.alerts.recorded()),

  /** List the noisiest alerts, with suggestions. */
  noise: viewerProcedure
    .input(noiseQuery)
    .query(({ ctx, input }) => ctx.services.alerts.noise(input.days)),

  /** Compare a check's recent problems with those under other parameter values. */
  backtest: viewerProcedure
    .input(backtestRequest)
    .query(({ ctx, input }) => ctx.services.alerts.backtest(input)),

  /** Acknowledge an alert. Escalation stops and reminders are sent at most weekly. */
  acknowledge: operatorProcedure
    .input(acknowledgeRequest)
    .mutation(({ ctx, input }) => ctx.services.alerts.acknowledge(input, ctx.actor)),

  /** Remove an acknowledgement. */
  unacknowledge: operatorProcedure
    .input(numbered)
    .mutation(({ ctx, input }) => ctx.services.alerts.unacknowledge(input.id, ctx.actor)),

  /** Add a note to an open or resolved alert. */
  note: operatorProcedure
    .input(noteRequest)
    .mutation(({ ctx, input }) => ctx.services.alerts.note(input, ctx.actor)),

  /** Signal changes to alerts, silences or channels, at most twice a second. */
  watch: viewerProcedure.subscription(({ ctx, signal }) => ctx.services.alerts.watch(signal)),
});
