import { initTRPC, TRPCError } from '@trpc/server';
import { AppError } from '@/common/base/errors';
import { FOLLOWED_GROUPS_MAX } from '@/common/protocol/enrolled-members';
import { REJECTION_CODES } from '@/common/protocol/rejection';
import { asTrpcError } from '@/server/platform/trpc/error-codes';
import type { AgentConnection } from './agent-connection';

/** The per-socket procedure context; see `createAgentContext`. */
export interface AgentContext {
  readonly connection: AgentConnection;
  readonly session: { opened: boolean; subscriptions: number; groups: number };
}

export function createAgentContext(connection: AgentConnection): AgentContext {
  return { connection, session: { opened: false, subscriptions: 0, groups: 0 } };
}

const MESSAGE_LENGTH_MAX = 500;
/**
 * The lifetime limit per socket, since each loads the database. Agents open at most six and never
 * close them.
 */
const SUBSCRIPTIONS_MAX = 12;
/** Lists of members share one read. An agent follows its stored groups and those that it uses. */
const GROUPS_MAX = 2 * FOLLOWED_GROUPS_MAX;
const OPEN_FIRST = 'Open a session first: sign the challenge and call "open".';

/**
 * tRPC for agents: no transformer, framed by `common/protocol/wire.ts`. Only expected errors expose
 * their message.
 */
const t = initTRPC.context<AgentContext>().create({
  isDev: false,
  errorFormatter({ shape, error, ctx }) {
    const failure = ctx?.connection.isFailureNotified?.() ? REJECTION_CODES.serverFailure : null;
    const internal = shape.data.code === 'INTERNAL_SERVER_ERROR';
    return {
      ...shape,
      message: internal ? 'Internal server error.' : shape.message.slice(0, MESSAGE_LENGTH_MAX),
      data: {
        ...shape.data,
        appCode: AppError.is(error.cause) ? error.cause.code : null,
        reasonCode: (AppError.is(error.cause) && error.cause.reasonCode) || failure,
        ...(failure && { covered: ctx?.connection.coveredAlert?.() }),
        retryAfterMs: AppError.is(error.cause) ? (error.cause.retryAfterMs ?? null) : null,
      },
    };
  },
});

export const agentRouterOf = t.router;

/** Open to any client, and leads only to authentication. */
export const unauthenticatedProcedure = procedureFor(() => true);

/** For authenticated agents. */
export const agentProcedure = procedureFor(({ session }) => session.opened);

/** Uses a single middleware, because each costs as much as processing a report's samples. */
function procedureFor(isLetIn: (context: AgentContext) => boolean) {
  return t.procedure.use(async ({ ctx, type, path, next }) => {
    if (!isLetIn(ctx)) {
      throw new TRPCError({ code: 'FORBIDDEN', cause: new AppError('FORBIDDEN', OPEN_FIRST) });
    }
    const isGroup = path === 'enrolledMembers';
    const limit = isGroup ? GROUPS_MAX : SUBSCRIPTIONS_MAX;
    if (type === 'subscription' && ++ctx.session[isGroup ? 'groups' : 'subscriptions'] > limit) {
      const message = `Limit of ${limit} subscriptions per connection reached; open another.`;
      throw new TRPCError({ code: 'TOO_MANY_REQUESTS', cause: new AppError('BUSY', message) });
    }
    const result = await next();
    if (!result.ok) throw asTrpcError(result.error);
    return result;
  });
}
