import { threadUsage } from '@/agent/platform/threads';
import { AppError } from '@/common/base/errors';
import type { FollowedLog } from '@/common/node/log-tap';
import type { LocalApi } from './local-api';
import { type Handlers, type Route, routesOf } from './route';

export const DIAGNOSTIC_HANDLERS = {
  threads: () => threadUsage(),
  logParts: (api) => api.logTap().parts(),
  logProblems: (api) => api.logTap().problems(),
  followLog: (api, _name, _body, query) => follow(api, query),
} satisfies Handlers<'diagnostics'>;

/** The agent's own log and CPU use. */
export const DIAGNOSTIC_ROUTES: readonly Route[] = [
  ...routesOf('diagnostics', DIAGNOSTIC_HANDLERS),
  { method: 'GET', path: /^\/log\/parts$/, answer: DIAGNOSTIC_HANDLERS.logParts },
];

function follow(api: LocalApi, query: URLSearchParams): FollowedLog {
  const logTap = api.logTap();
  const part = query.get('part') ?? '';
  if (part !== '' && !logTap.parts().includes(part)) {
    throw new AppError(
      'NOT_FOUND',
      `Unknown log part ${part}. Expected one of ${logTap.parts().join(', ')}.`,
    );
  }
  const cursor = query.get('cursor');
  if (cursor === null) return logTap.follow(part);
  if (/^\d{1,15}$/.test(cursor)) return logTap.follow(part, Number(cursor));
  throw new AppError('INVALID', 'Invalid cursor. Pass the cursor of the previous response.');
}
