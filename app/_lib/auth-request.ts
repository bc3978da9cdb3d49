'use client';

/** Result of an authentication request. These bypass the tRPC router. */
export type AuthResponse =
  | { readonly ok: true; readonly data: Readonly<Record<string, unknown>> }
  | {
      readonly ok: false;
      /** 0 if the server did not respond. */
      readonly status: number;
      /** The auth library's error code, such as `INVALID_PASSWORD`; may be empty. */
      readonly code: string;
      /** The server's error message; may be empty. */
      readonly message: string;
    };

let inFlight: Promise<unknown> = Promise.resolve();

/**
 * Resolves when no auth request is in flight. One may replace the session, and the new cookie
 * arrives only with its response.
 */
export async function authSettled(): Promise<void> {
  await inFlight;
}

/** @param path below `/api/auth`, such as `/sign-in/email` */
export function authRequest(
  path: string,
  body: Readonly<Record<string, unknown>>,
): Promise<AuthResponse> {
  const answer = send(path, body);
  inFlight = Promise.allSettled([inFlight, answer]);
  return answer;
}

async function send(path: string, body: Readonly<Record<string, unknown>>): Promise<AuthResponse> {
  try {
    const answer = await fetch(`/api/auth${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    const data = recordOf(await answer.json().catch(() => null));
    if (answer.ok) return { ok: true, data };
    return {
      ok: false,
      status: answer.status,
      code: textOf(data.code),
      message: textOf(data.message),
    };
  } catch {
    return { ok: false, status: 0, code: '', message: '' };
  }
}

export const NO_RESPONSE = 'The server is not responding. Check that it is running and try again.';

/**
 * Error message for a rejected request.
 * @param words message overrides by error code
 */
export function authErrorMessage(
  answer: Extract<AuthResponse, { ok: false }>,
  words: Readonly<Record<string, string>>,
): string {
  if (answer.status === 0) return NO_RESPONSE;
  const message = Object.hasOwn(words, answer.code) ? words[answer.code] : undefined;
  if (message !== undefined) return message;
  if (answer.message !== '') return answer.message;
  return `The server rejected the request (HTTP ${answer.status}).`;
}

function recordOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
