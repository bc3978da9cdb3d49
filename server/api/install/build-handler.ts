import { createReadStream, statSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import type { AgentBuildService } from '@/server/fleet/builds/agent-build-service';
import { type Handler, pathOf } from '../http/http-server';
import { sendText } from '../http/responses';

const BUILD_PATH = /^\/agent\/builds\/([\w.-]{1,64})\/([\w.~-]{1,128})$/;

/**
 * Serves `/agent/builds/VERSION/FILE`, and passes other paths on. Like the downloads for new
 * nodes, signed builds contain no secrets and are public.
 */
export function createBuildHandler(
  builds: Pick<AgentBuildService, 'pathOf'>,
  next: Handler,
): Handler {
  return async (request, response) => {
    const [, version, name] = BUILD_PATH.exec(pathOf(request)) ?? [];
    if (version === undefined || name === undefined) return next(request, response);
    try {
      await sendFile(request, response, builds.pathOf(version, name));
    } catch (error) {
      if (!AppError.is(error)) throw error;
      sendText(response, ...refusalOf(error, version));
    }
  };
}

async function sendFile(
  request: IncomingMessage,
  response: ServerResponse,
  path: string,
): Promise<void> {
  response.writeHead(200, {
    'content-type': 'application/octet-stream',
    'content-length': statSync(path).size,
    // A version can be published again.
    'cache-control': 'no-store',
  });
  if (request.method === 'HEAD') return void response.end();
  try {
    await pipeline(createReadStream(path), response);
  } catch (error) {
    // The client may disconnect. A truncated download fails its verification.
    if (!hasErrno(error, 'ERR_STREAM_PREMATURE_CLOSE', 'ECONNRESET', 'EPIPE')) throw error;
  }
}

/** An error about a damaged build names a path on the server, which is not public. */
function refusalOf(error: AppError, version: string): [status: number, text: string] {
  if (error.code === 'CONFLICT') return [409, `${error.message}\n`];
  if (error.code === 'NOT_FOUND' && error.cause === undefined) return [404, `${error.message}\n`];
  return [503, `The agent build ${version} is damaged on the server. Publish it again.\n`];
}
