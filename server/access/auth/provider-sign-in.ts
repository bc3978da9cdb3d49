import { OIDC_PROVIDER } from './auth-paths';

type Answer = (request: Request) => Promise<Response>;

const START = '/api/auth/sign-in/oauth2';

/** Whether the path belongs to single sign-on. */
export function isProviderPath(path: string): boolean {
  return path === START || path === `/api/auth/callback/${OIDC_PROVIDER}`;
}

/**
 * Starts sign-in with a server-built body. Only the redirect target is taken from the request, and
 * only if it is local.
 * @param answer undefined if no provider is configured
 */
export async function handleProviderRequest(
  answer: Answer | undefined,
  request: Request,
): Promise<Response> {
  if (answer === undefined) return notConfigured();
  const url = new URL(request.url);
  if (url.pathname !== START) return answer(request);
  const asked: unknown = await request.json().catch(() => null);
  const body = {
    provider: OIDC_PROVIDER,
    callbackURL: localPathOf(asked),
    errorCallbackURL: '/login',
    disableRedirect: true,
  };
  url.pathname = '/api/auth/sign-in/social';
  const headers = new Headers(request.headers);
  headers.set('content-type', 'application/json');
  headers.delete('content-length');
  const begun = new Request(url, { method: 'POST', headers, body: JSON.stringify(body) });
  const answered = await answer(begun);
  // The library has no provider until discovery succeeds, and retries on each request.
  return answered.status === 404 ? providerUnreachable() : answered;
}

function localPathOf(asked: unknown): string {
  const isObject = typeof asked === 'object' && asked !== null;
  const path = isObject && 'callbackURL' in asked ? asked.callbackURL : '/';
  return typeof path === 'string' && /^\/(?![/\\])[\w\-./~%?&=:,+@*]*$/.test(path) ? path : '/';
}

export function providerUnreachable(): Response {
  const message = 'The sign-in service is not responding. Use your password, or try again later.';
  return Response.json({ code: 'PROVIDER_UNREACHABLE', message }, { status: 502 });
}

function notConfigured(): Response {
  const message = 'Single sign-on is not configured. Sign in with your password.';
  return Response.json({ code: 'NOT_FOUND', message }, { status: 404 });
}
