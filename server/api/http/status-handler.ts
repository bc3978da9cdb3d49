import type { ServerResponse } from 'node:http';
import { BADGE_PATH, FEED_PATH, type PublicStatus } from '@/common/monitoring/public-status';
import { statusBadge } from '@/server/status-page/status-badge';
import { statusFeed } from '@/server/status-page/status-feed';
import type { Services } from '../services';
import { type Handler, pathOf } from './http-server';
import { sendText } from './responses';

/** Serves the status page's feed and badges, and passes other requests on. */
export function createStatusHandler({ statusPage }: Services, next: Handler): Handler {
  return async (request, response) => {
    const path = pathOf(request);
    if (path !== FEED_PATH && path !== BADGE_PATH) return next(request, response);
    const status = await statusPage.show();
    if (status === null) return sendText(response, 404, 'Not found.\n');
    if (path === FEED_PATH)
      return send(response, 'application/atom+xml', statusFeed(status, statusPage.origin));
    const query = new URLSearchParams(request.url?.slice(path.length));
    return sendBadge(response, status, query);
  };
}

function sendBadge(
  response: ServerResponse,
  status: PublicStatus,
  query: URLSearchParams,
): ReturnType<Handler> {
  const show = query.get('show') ?? 'status';
  if (show !== 'status' && show !== 'uptime')
    return sendText(response, 400, 'Expected show=status or show=uptime.\n');
  const badge = statusBadge(status, query.get('service'), show);
  if (badge === undefined)
    return sendText(response, 404, 'Service not found. Use its name on the status page.\n');
  send(response, 'image/svg+xml', badge);
}

function send(response: ServerResponse, type: string, body: string): void {
  response.writeHead(200, {
    'content-type': `${type}; charset=utf-8`,
    'cache-control': 'public, max-age=30',
    // Other sites embed the badges.
    'cross-origin-resource-policy': 'cross-origin',
  });
  response.end(body);
}
