import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '@/common/base/clock';
import { HOUR_MS, MINUTE_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { Credentials } from '@/common/node/remote/credentials';
import {
  requestServer,
  SERVER_UNAVAILABLE,
  type ServerRequest,
} from '@/common/node/remote/request-server';
import { type ApiClient, createApiClient } from '@/server/api/console/console-client';
import type { ConsoleResponse } from '@/server/api/console/console-request';
import type { CliOutput } from './cli-output';

const RESPONSE_MS_MAX = 5 * MINUTE_MS;
/** These read the whole database, or ask every node. */
const SLOW_CALL = /^(?:backups\.(?:create|settled)|audit\.verify|packs\.(?:preview|recheck))\b/;
const SLOW_RESPONSE_MS_MAX = 6 * HOUR_MS;
/** Covers a restart of the server while a command waits for a deployment or a patch run. */
const RETRY_FOR_MS = 2 * MINUTE_MS;
const RETRY_EVERY_MS = 1_000;

/** Calls a server with a token. Once it has responded, queries are retried; changes never are. */
export function createRemoteClient(
  credentials: Credentials,
  clock: Clock,
  out: Pick<CliOutput, 'step'>,
): ApiClient {
  let hasResponded = false;

  async function send(request: ServerRequest, retryUntilMs: number): Promise<ConsoleResponse> {
    try {
      const { status, text } = await requestServer(credentials, request);
      hasResponded = true;
      return { status, body: text };
    } catch (error) {
      const mayPass = AppError.is(error) && error.reasonCode === SERVER_UNAVAILABLE;
      if (!mayPass || clock.nowMs() >= retryUntilMs) throw error;
    }
    out.step('Reconnecting to the server');
    // The clock's timers would not keep the process alive.
    await sleep(RETRY_EVERY_MS);
    return send(request, retryUntilMs);
  }

  return createApiClient((path, body) => {
    const timeoutMs = SLOW_CALL.test(path) ? SLOW_RESPONSE_MS_MAX : RESPONSE_MS_MAX;
    const retryForMs = hasResponded && body === undefined ? RETRY_FOR_MS : 0;
    return send({ path, body, timeoutMs }, clock.nowMs() + retryForMs);
  });
}
