import { threadUsage } from '@/agent/platform/threads';
import { AppError } from '@/common/base/errors';
import type { FollowedLog } from '@/common/node/log-tap';
import type { LocalApi } from './local-api';
import type { Route } from './local-routes';

/** The agent's own log and CPU use. */
export const DIAGNOSTIC_ROUTES: readonly Route[] = [
  { method: 'GET', path: /^\/v1\/threads$/, answer: () => threadUsage() },
  { method: 'GET', path: /^(?:\/v1)?\/log\/parts$/, answer: (api) => api.logTap().parts() },
  { method: 'GET', path: /^\/v1\/log\/problems$/, answer: (api) => api.logTap().problems() },
  {
    method: 'GET',
    path: /^\/v1\/log\/follow$/,
    answer: (api, _name, _body, query) => follow(api, query),
  },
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
