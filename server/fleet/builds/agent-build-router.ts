import { z } from 'zod';
import { buildVersion } from '@/common/fleet/agent-build';
import { adminProcedure, router, viewerProcedure } from '@/server/platform/trpc/init';
import { UPLOAD_PREFIX } from './agent-build-service';

const upload = z.string().regex(new RegExp(`^${UPLOAD_PREFIX}\\w{1,32}$`));

export const agentBuildRouter = router({
  /** List the signed agent builds, newest first. */
  list: viewerProcedure.query(({ ctx }) => ctx.services.agentBuilds.list()),

  /** Publish a signed build that `opsbro server builds publish` has copied to the server. */
  publish: adminProcedure
    .input(z.strictObject({ upload }))
    .mutation(({ ctx, input }) => ctx.services.agentBuilds.publish(input.upload, ctx.actor)),

  /** Delete a signed agent build. Installed agents are not affected. This cannot be undone. */
  remove: adminProcedure
    .input(z.strictObject({ version: buildVersion }))
    .mutation(({ ctx, input }) => ctx.services.agentBuilds.remove(input.version, ctx.actor)),
});
