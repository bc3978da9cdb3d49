import { z } from 'zod';
import { nodeRef } from '@/common/base/node-ref';
import { PACK_NAME_FORM } from '@/common/base/pack';
import { customCheck, customCheckName } from '@/common/monitoring/custom-check';
import { enteredService } from '@/common/monitoring/entered-service';
import { thresholdEdit } from '@/common/monitoring/threshold';
import { enteredWatch } from '@/common/monitoring/watch';
import { editorDraft } from '@/common/packs/editor-draft';
import { packEdit } from '@/common/packs/edits/pack-edit';
import {
  packDraft,
  packFilePath,
  packPush,
  packRestore,
  packScope,
  validatedDraft,
} from '@/common/packs/pack-revision';
import { packSecret, packSecretKey } from '@/common/packs/parameters/pack-secret';
import { parameterScope } from '@/common/packs/parameters/parameter-scope';
import { ruleEdit, ruleReference } from '@/common/packs/rule-form';
import {
  deploymentStatusProcedure,
  deployProcedure,
  operatorProcedure,
  previewProcedure,
  router,
  viewerProcedure,
} from '@/server/platform/trpc/init';
import { authorisePackFiles, authorisePacks, mayUsePack } from './pack-limit';

const ofScope = z.strictObject({ scope: packScope });
const revision = z.number().int().min(0);

/** Server-managed packs. Reading their files requires the operator role. */
export const revisionRouter = router({
  /** List revisions, newest first, starting from `before`. */
  history: deploymentStatusProcedure
    .input(ofScope.extend({ before: revision.nullable().default(null) }))
    .query(({ ctx, input }) => ctx.services.revisions.history(input.scope, input.before)),

  /** Get all files of the current or a given revision. A token that is limited to packs gets only theirs. */
  files: previewProcedure
    .input(ofScope.extend({ revision: revision.optional() }))
    .query(({ ctx, input }) =>
      ctx.services.revisions.files(input.scope, input.revision, ctx.actor),
    ),

  /** Get the files of a pack that a scope inherits, each as the starting text of an override. */
  inherited: operatorProcedure
    .input(ofScope.extend({ pack: z.string().regex(PACK_NAME_FORM) }))
    .query(({ ctx, input }) => {
      authorisePacks(ctx.actor, [input.pack]);
      return ctx.services.packEditor.inherited(input.scope, input.pack);
    }),

  /** Get your undeployed changes from the pack editor. */
  draft: operatorProcedure
    .input(ofScope)
    .query(({ ctx, input }) => ctx.services.packDrafts.get(input.scope, ctx.actor)),

  /**
   * Replace your draft, without its secrets. This cannot be undone. If `version` is outdated,
   * nothing is saved and the returned version is null.
   */
  saveDraft: operatorProcedure.input(editorDraft).mutation(({ ctx, input }) => {
    authorisePackFiles(ctx.actor, input.files);
    return ctx.services.packDrafts.save(input, ctx.actor);
  }),

  /** Compare two revisions. Revision 0 is empty. `withSecrets` also names the secrets that differ. */
  differences: previewProcedure
    .input(ofScope.extend({ from: revision, to: revision, withSecrets: z.boolean().optional() }))
    .query(({ ctx, input }) => ctx.services.revisions.differences(input, ctx.actor)),

  /** List each node's applied and rejected revisions and its convergence, failures first. */
  nodes: deploymentStatusProcedure
    .input(ofScope)
    .query(({ ctx, input }) => ctx.services.revisions.nodes(input.scope)),

  /** Run the enforced rules of converged nodes ahead of their schedule, and list the nodes. */
  recheck: deployProcedure
    .input(ofScope)
    .mutation(({ ctx, input }) => ctx.services.revisions.recheck(input.scope)),

  /** List the overrides and watches of a scope that match nothing, have no effect or disagree. */
  unmatched: deploymentStatusProcedure
    .input(ofScope)
    .query(({ ctx, input }) => ctx.services.revisions.unmatched(input.scope)),

  /** Preview a draft on each node without applying it. Unresponsive nodes are listed separately. */
  preview: previewProcedure
    .input(validatedDraft)
    .mutation(({ ctx, input }) => ctx.services.revisions.preview(input, ctx.actor)),

  /** Get a draft's files as the server shows them, with placeholders for secrets. Stores nothing. */
  mask: previewProcedure
    .input(packDraft)
    .mutation(({ ctx, input }) => ctx.services.revisions.mask(input, ctx.actor)),

  /** Validate a draft and return errors with line numbers. */
  check: deployProcedure
    .input(packDraft)
    .mutation(async ({ ctx: { services, actor }, input }) =>
      services.revisions.check(await services.revisions.ownDraft(input, actor)),
    ),

  /** Evaluate the expressions of a draft file on a node. */
  explain: operatorProcedure
    .input(packDraft.extend({ path: packFilePath, nodeId: nodeRef }))
    .mutation(async ({ ctx: { services, actor }, input }) =>
      services.revisions.explain(await services.revisions.ownDraft(input, actor)),
    ),

  /** List packs with versions, node counts and server overrides. */
  catalogue: viewerProcedure.query(({ ctx }) => ctx.services.packEditor.catalogue()),

  /**
   * Compute the changes to overload, copy, promote, delete or update a pack. Nothing is deployed;
   * this is a POST only to keep secrets out of URLs.
   */
  edit: deployProcedure
    .input(z.strictObject({ scope: parameterScope, edit: packEdit }))
    .mutation(async ({ ctx: { services, actor }, input }) => {
      authorisePacks(actor, [input.edit.pack]);
      return services.revisions.masked(
        await services.packEditor.edit(input.scope, input.edit),
        actor,
      );
    }),

  /** List a pack's parameters for a scope, with types, help and current values. */
  parameters: deployProcedure
    .input(z.strictObject({ scope: parameterScope, pack: z.string().regex(PACK_NAME_FORM) }))
    .query(({ ctx, input }) => {
      authorisePacks(ctx.actor, [input.pack]);
      return ctx.services.packEditor.parameters(input.scope, input.pack);
    }),

  /** List secrets with their destinations and the nodes that receive them, without values. */
  secrets: deployProcedure
    .input(z.strictObject({ pack: packSecretKey.shape.pack.optional() }))
    .query(async ({ ctx, input }) =>
      (await ctx.services.packSecrets.list(input.pack)).filter(({ pack }) =>
        mayUsePack(ctx.actor, pack),
      ),
    ),

  /** Store a secret parameter for all nodes, a zone, a group or a node, bound to its current target. A replaced secret cannot be restored; for waves and rollbacks, use `stagedSecrets` of `packs.push`. */
  setSecret: deployProcedure
    .input(packSecret)
    .mutation(({ ctx, input }) => ctx.services.packSecrets.set(input, ctx.actor)),

  /** Delete a stored secret from the server and from the nodes. This cannot be undone. */
  removeSecret: deployProcedure
    .input(packSecretKey)
    .mutation(({ ctx, input }) => ctx.services.packSecrets.remove(input, ctx.actor)),

  /** Record a pack's current inputs on a node, for replay tests. */
  record: operatorProcedure
    .input(z.strictObject({ nodeId: nodeRef, pack: z.string().min(1).max(64) }))
    .query(({ ctx, input }) => ctx.services.revisions.record(input.nodeId, input.pack)),

  /** Validate and deploy file changes, immediately or in waves. */
  push: deployProcedure
    .input(packPush)
    .mutation(({ ctx, input }) => ctx.services.revisions.push(input, ctx.actor)),

  /** Set a check's thresholds, or disable it, for all nodes, a zone, a group, a node or a mount. */
  setThresholds: operatorProcedure
    .input(thresholdEdit)
    .mutation(({ ctx, input }) => ctx.services.thresholds.set(input, ctx.actor)),

  /** Create a threshold check on each node, or a fleet-wide alert on a PromQL query. */
  createCheck: operatorProcedure
    .input(customCheck)
    .mutation(({ ctx, input }) => ctx.services.customChecks.create(input, ctx.actor)),

  /** Delete a check or query alert from the pack `custom`. */
  removeCheck: operatorProcedure
    .input(z.strictObject({ name: customCheckName, kind: z.enum(['node', 'query']) }))
    .mutation(({ ctx, input }) => ctx.services.customChecks.remove(input, ctx.actor)),

  /** Create or replace a log alert or a "must be running" check. `isNew` prevents replacing one. */
  saveWatch: operatorProcedure
    .input(
      z.strictObject({
        name: customCheckName,
        definition: enteredWatch,
        isNew: z.boolean().default(false),
      }),
    )
    .mutation(({ ctx, input }) => ctx.services.watches.save(input, ctx.actor)),

  /** Delete a log alert or a "must be running" check. */
  removeWatch: operatorProcedure
    .input(z.strictObject({ name: customCheckName }))
    .mutation(({ ctx, input }) => ctx.services.watches.remove(input.name, ctx.actor)),

  /** Define a service by its name, nodes and port. */
  createService: operatorProcedure
    .input(enteredService)
    .mutation(({ ctx, input }) => ctx.services.serviceForms.create(input, ctx.actor)),

  /** Delete a service that `createService` defined. */
  removeService: operatorProcedure
    .input(enteredService.pick({ name: true }))
    .mutation(({ ctx, input }) => ctx.services.serviceForms.remove(input.name, ctx.actor)),

  /** List the rule types with their parameters. */
  ruleTypes: operatorProcedure.query(({ ctx }) => ctx.services.ruleForms.types()),

  /** List the modes of single rules that are deployed to all nodes. */
  ruleModes: viewerProcedure.query(({ ctx }) => ctx.services.ruleForms.modes()),

  /** Get a rule's file, values and modes; null if it is defined only on hosts. */
  ruleSource: operatorProcedure
    .input(ruleReference)
    .query(({ ctx, input }) => ctx.services.ruleForms.source(input)),

  /** Compute the changes to create, update or delete a rule, or to set its mode. Nothing is deployed. */
  draftRule: operatorProcedure
    .input(z.strictObject({ edit: ruleEdit }))
    .mutation(({ ctx, input }) => ctx.services.ruleForms.draft(input.edit)),

  /** Compute the changes that undo one revision and keep the later ones. Nothing is deployed. */
  draftUndo: operatorProcedure
    .input(ofScope.extend({ revision: revision.min(1) }))
    .query(({ ctx, input }) => ctx.services.revisions.draftUndo(input, ctx.actor)),

  /** Deploy the files of an earlier revision, and the secrets that later revisions replaced. A token that is limited to packs restores only those. */
  restore: deployProcedure.input(packRestore).mutation(async ({ ctx, input }) => ({
    revision: await ctx.services.revisions.restore(input, ctx.actor),
  })),
});
