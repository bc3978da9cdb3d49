import { initTRPC, TRPCError } from '@trpc/server';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { withStandardNames } from '@/common/base/standard-names';
import { authorise, type Policy, reasonOf } from '../policy';
import type { Context } from './context';
import deprecatedFields from './deprecated-fields.json' with { type: 'json' };
import { asTrpcError } from './error-codes';
import { inputErrors } from './input-errors';
import { type NodeRefField, nodeRefFields, withNodeIds } from './node-refs';
import { TOO_LARGE } from './request-limits';
import { transformer } from './transformer';

/** Procedure metadata. The builder that declares a policy also enforces it. */
export interface Meta {
  readonly policy: Policy;
}

const trpc = initTRPC
  .context<Context>()
  .meta<Meta>()
  .create({
    transformer,
    // Stacks go only to the log. Errors other than AppError are bugs, and may contain secrets.
    errorFormatter({ shape, error }) {
      const { stack: _stack, ...data } = shape.data;
      const isExposed = AppError.is(error.cause) || error.code !== 'INTERNAL_SERVER_ERROR';
      const message = isExposed ? messageFor(error.cause, shape.message) : 'Internal error';
      const reasonCode = AppError.is(error.cause) ? error.cause.reasonCode : undefined;
      const reasons = { reason: reasonOf(error.cause), ...(reasonCode && { reasonCode }) };
      return { ...shape, message, data: { ...data, ...reasons } };
    },
  });

/** Several times the number that a page uses. */
const SUBSCRIPTIONS_MAX = 256;

/** tRPC formats zod issues as JSON, which is unreadable in a terminal or the UI. */
function messageFor(cause: unknown, message: string): string {
  if (message === 'PAYLOAD_TOO_LARGE') return TOO_LARGE;
  return cause instanceof z.ZodError ? inputErrors(cause) : message;
}

/** The only translation of application errors to wire errors. Services never import tRPC. */
const translateErrors = trpc.middleware(async ({ next }) => {
  const result = await next();
  if (!result.ok) throw asTrpcError(result.error);
  return result;
});

/** Each subscription of a socket holds a mailbox of its own for as long as it is open. */
const countSubscriptions = trpc.middleware(async ({ ctx, next }) => {
  const result = await next();
  if (!result.ok || ctx.subscriptions === undefined || !isIterable(result.data)) return result;
  return { ...result, data: counted(result.data, ctx.subscriptions) };
});

/** Written by `npm run openapi`. */
const DEPRECATED_FIELDS: Readonly<Record<string, readonly string[]>> = deprecatedFields;

const addStandardNames = trpc.middleware(async ({ path, next }) => {
  const result = await next();
  const fields = DEPRECATED_FIELDS[path];
  if (!result.ok || fields === undefined) return result;
  return { ...result, data: withStandardNames(result.data, fields) };
});

/** Replaces node names in the input with IDs, so that services store and audit only IDs. */
function resolveNodeNames(schema: z.ZodType) {
  let fields: readonly NodeRefField[] | undefined;
  return trpc.middleware(async ({ ctx, input, next }) => {
    fields ??= nodeRefFields(schema);
    let resolved = input;
    for (const field of fields)
      resolved = await withNodeIds(resolved, field, ctx.services.resolveNodeRefs);
    return next({ input: resolved });
  });
}

export const { router, createCallerFactory } = trpc;

/** For unauthenticated calls, such as the setup state and the current user. */
export const publicProcedure = trpc.procedure
  .use(translateErrors)
  .use(countSubscriptions)
  .use(addStandardNames)
  .meta({ policy: { role: 'anyone' } });

/** For policies that the predefined procedures below do not cover. */
export function procedureFor(policy: Policy) {
  const authorised = publicProcedure.meta({ policy }).use(({ ctx, path, type, next }) => {
    const nowMs = ctx.services.clock.wallMs();
    const actor = authorise(policy, ctx.actor, { path, type }, nowMs);
    return next({ ctx: { actor, user: actor.user } });
  });
  // A middleware sees the parsed input only if it is added after the schema.
  const input = (schema: z.ZodType) => authorised.input(schema).use(resolveNodeNames(schema));
  return { ...authorised, input } as typeof authorised;
}

export const viewerProcedure = procedureFor({ role: 'viewer' });
export const operatorProcedure = procedureFor({ role: 'operator' });
export const adminProcedure = procedureFor({ role: 'admin' });

/** For what a pipeline calls, so that its token needs no scope but the one for rules. */
export const deployProcedure = procedureFor({ role: 'operator', ruleScope: 'rules:deploy' });
export const previewProcedure = procedureFor({ role: 'operator', ruleScope: 'rules:preview' });
export const deploymentStatusProcedure = procedureFor({
  role: 'viewer',
  ruleScope: 'rules:preview',
});

/** Sensitive: requires a password confirmation within the last five minutes. */
export const provenViewerProcedure = procedureFor({ role: 'viewer', proven: true });
export const provenOperatorProcedure = procedureFor({ role: 'operator', proven: true });
export const provenAdminProcedure = procedureFor({ role: 'admin', proven: true });

/** For changes to hosts that grant no arbitrary access, so that a token with the scope may make them. */
export const enforcerProcedure = procedureFor({ role: 'operator', grant: 'enforce' });

/**
 * Counts a subscription against its socket's limit from its first iteration to its end.
 * @throws {TRPCError} wrapping AppError BUSY if the limit is reached
 */
async function* counted(
  values: AsyncIterable<unknown>,
  subscriptions: { open: number },
): AsyncGenerator<unknown> {
  if (subscriptions.open >= SUBSCRIPTIONS_MAX) {
    const message = `Limit of ${SUBSCRIPTIONS_MAX} subscriptions per connection reached. Stop some first.`;
    const cause = new AppError('BUSY', message);
    throw asTrpcError(new TRPCError({ code: 'INTERNAL_SERVER_ERROR', cause }));
  }
  subscriptions.open += 1;
  try {
    yield* values;
  } finally {
    subscriptions.open -= 1;
  }
}

function isIterable(value: unknown): value is AsyncIterable<unknown> {
  return typeof value === 'object' && value !== null && Symbol.asyncIterator in value;
}
