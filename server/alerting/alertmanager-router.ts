import { alertmanagerMessage } from '@/common/alerting/alertmanager';
import { operatorProcedure, router } from '@/server/platform/trpc/init';

export const alertmanagerRouter = router({
  /** Receive Alertmanager alerts. They stay open until they resolve. */
  receive: operatorProcedure
    .input(alertmanagerMessage)
    .mutation(({ ctx, input }) => ctx.services.alertmanager.receive(input, ctx.actor)),
});
