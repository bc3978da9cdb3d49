import { TRPCClientError, type TRPCLink } from '@trpc/client';
import { observable } from '@trpc/server/observable';
import { afterEach, expect, test } from 'vitest';
import { NO_RESPONSE } from '@/app/_lib/auth-request';
import { noResponseLink } from '@/app/_lib/no-response-link';
import { handleReauth, requestReauth } from '@/app/_lib/reauth';
import { reauthLink } from '@/app/_lib/reauth-link';
import { signedOutLink } from '@/app/_lib/signed-out-link';
import type { AppRouter } from '@/server/api/app-router';

type Link = ReturnType<TRPCLink<AppRouter>>;
type Operation = Parameters<Link>[0]['op'];

const operation: Operation = {
  id: 1,
  type: 'mutation',
  path: 'users.invite',
  input: { name: 'Bob' },
  context: {},
  signal: undefined,
};

function refusal(data: object): TRPCClientError<AppRouter> {
  return new TRPCClientError('no', {
    result: { error: { code: -32_603, message: 'no', data } } as never,
  });
}

/** A server that returns these responses in order and records the requests in `asked`. */
function serverOf(...answers: (string | Error)[]) {
  const asked: unknown[] = [];
  const next = (op: Operation) =>
    observable((observer) => {
      asked.push(op.input);
      const answer = answers.shift();
      if (typeof answer === 'string') {
        observer.next({ result: { type: 'data', data: answer } } as never);
        observer.complete();
      } else observer.error(answer as never);
    });
  return { asked, next };
}

function call(link: TRPCLink<AppRouter>, next: ReturnType<typeof serverOf>['next']) {
  return new Promise<unknown>((resolve, reject) => {
    const runtime = {} as Parameters<TRPCLink<AppRouter>>[0];
    link(runtime)({ op: operation, next: next as never }).subscribe({
      next: (value) => resolve('data' in value.result ? value.result.data : undefined),
      error: reject,
    });
  });
}

afterEach(() => handleReauth(false));

const needsProof = { reason: 'prove-again', httpStatus: 403 };

test('a call is retried unchanged after reauthentication', async () => {
  const server = serverOf(refusal(needsProof), 'done');
  const answered = call(reauthLink(requestReauth), server.next);
  await Promise.resolve();
  expect(server.asked).toHaveLength(1);
  handleReauth(true);
  expect(await answered).toBe('done');
  expect(server.asked).toEqual([{ name: 'Bob' }, { name: 'Bob' }]);
});

test('cancelled reauthentication returns the server error without a retry', async () => {
  const server = serverOf(refusal(needsProof), 'done');
  const answered = call(reauthLink(requestReauth), server.next);
  await Promise.resolve();
  handleReauth(false);
  await expect(answered).rejects.toThrow('no');
  expect(server.asked).toHaveLength(1);
});

test('other errors do not prompt for the password', async () => {
  const server = serverOf(refusal({ reason: null, httpStatus: 403 }));
  const link = reauthLink(() => Promise.reject(new Error('must not be asked')));
  await expect(call(link, server.next)).rejects.toThrow('no');
});

test('concurrent calls share one password prompt', async () => {
  const answers = [requestReauth(), requestReauth()];
  handleReauth(true);
  expect(await Promise.all(answers)).toEqual([true, true]);
});

test('only a 401 response signals an expired session', async () => {
  let told = 0;
  const link = signedOutLink(() => {
    told += 1;
  });
  await expect(call(link, serverOf(refusal({ httpStatus: 403 })).next)).rejects.toThrow();
  expect(told).toBe(0);
  await expect(call(link, serverOf(refusal({ httpStatus: 401 })).next)).rejects.toThrow();
  expect(told).toBe(1);
});

test('a network failure gets a readable message instead of the browser error', async () => {
  const gone = TRPCClientError.from(new TypeError('Failed to fetch'));
  await expect(call(noResponseLink, serverOf(gone).next)).rejects.toThrow(NO_RESPONSE);
  const proxied = TRPCClientError.from(new SyntaxError('Unexpected token <'));
  await expect(call(noResponseLink, serverOf(proxied).next)).rejects.toThrow(NO_RESPONSE);
});

test('an answered or aborted call keeps its original message', async () => {
  const refused = refusal({ httpStatus: 403 });
  await expect(call(noResponseLink, serverOf(refused).next)).rejects.toBe(refused);
  const givenUp = TRPCClientError.from(new DOMException('given up', 'AbortError'));
  await expect(call(noResponseLink, serverOf(givenUp).next)).rejects.toBe(givenUp);
});
