import { auditQuery } from '@/common/admin/audit';
import { adminProcedure, router } from '../trpc/init';

export const auditRouter = router({
  /** List audit entries, newest first. */
  list: adminProcedure.input(auditQuery).query(({ ctx, input }) => ctx.services.audit.list(input)),

  /** Verify the audit log's hash chain. */
  verify: adminProcedure.query(({ ctx }) => ctx.services.audit.verify()),
});
