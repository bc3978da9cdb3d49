import { z } from 'zod';
import { newNote, noteChange, noteId } from '@/common/monitoring/incident-note';
import { statusPageSettings } from '@/common/monitoring/status-page';
import {
  adminProcedure,
  operatorProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';

export const statusPageRouter = router({
  /** Get the settings of the public status page. */
  settings: viewerProcedure.query(({ ctx }) => ctx.services.statusPage.settings()),

  /** Enable or disable the public status page, and choose what it shows. */
  save: adminProcedure
    .input(statusPageSettings)
    .mutation(({ ctx, input }) => ctx.services.statusPage.save(input, ctx.actor)),

  /** List the monitors and roles that can be published. */
  candidates: viewerProcedure.query(({ ctx }) => ctx.services.statusPage.candidates()),

  /** List the status page's open incidents and the last 100 resolved ones. */
  incidents: viewerProcedure.query(({ ctx }) => ctx.services.statusPage.notes.list()),

  /** Post an incident on the status page. */
  createIncident: operatorProcedure
    .input(newNote)
    .mutation(({ ctx, input }) => ctx.services.statusPage.notes.create(input, ctx.actor)),

  /** Add an update to an incident, or correct an earlier one. */
  updateIncident: operatorProcedure
    .input(noteChange)
    .mutation(({ ctx, input }) => ctx.services.statusPage.notes.update(input, ctx.actor)),

  /** Delete an incident with its updates. This cannot be undone. */
  removeIncident: operatorProcedure
    .input(z.strictObject({ id: noteId }))
    .mutation(({ ctx, input }) => ctx.services.statusPage.notes.remove(input.id, ctx.actor)),
});
