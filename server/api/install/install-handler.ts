import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { CURRENT_ARCHIVE_PATH } from '@/common/protocol/compose-file';
import { type Handler, pathOf } from '../http/http-server';
import { sendText } from '../http/responses';
import type { AgentFiles, Download } from './agent-files';
import { type InstallEndpoint, installScript } from './install-script';

export interface InstallHandlerDeps {
  readonly files: () => AgentFiles;
  /** A function, because certificates are renewed. */
  readonly endpoint: () => InstallEndpoint;
}

const YEAR_S = 31_536_000;

/**
 * Serves `/install.sh`, `/agent/manifest.json`, the files it lists and the current archive. They
 * contain no secrets and are intentionally public.
 */
export function createInstallHandler({ files, endpoint }: InstallHandlerDeps): Handler {
  return async (request, response) => {
    const answering = { request, response };
    try {
      await answer(answering, pathOf(request), { files: files(), endpoint: endpoint() });
    } catch (error) {
      if (!AppError.is(error)) throw error;
      sendText(response, 503, `${error.message}\n`);
    }
  };
}

async function answer(
  answering: Answering,
  path: string,
  { files, endpoint }: { readonly files: AgentFiles; readonly endpoint: InstallEndpoint },
): Promise<void> {
  const { script, manifest, manifestText } = files;
  if (path === '/install.sh') {
    return sendBuilt(answering, 'text/x-shellscript', installScript(script, manifest, endpoint));
  }
  if (path === '/agent/manifest.json') {
    return sendBuilt(answering, 'application/json', manifestText);
  }
  if (path === CURRENT_ARCHIVE_PATH) {
    return sendFile(answering, files.pathOf(manifest.archive), manifest.archive, 'no-cache');
  }
  const name = path.slice('/agent/'.length);
  const download = [manifest.archive, ...manifest.executables].find((one) => one.name === name);
  if (download !== undefined) return sendFile(answering, files.pathOf(download), download);
  const text = `${path} not found; the agent may have been rebuilt.\n`;
  sendText(answering.response, 404, text);
}

interface Answering {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
}

/** Clients revalidate each time, and the body is sent only if it changed. */
function sendBuilt({ request, response }: Answering, type: string, text: string): void {
  const etag = `"${createHash('sha256').update(text).digest('hex')}"`;
  response.setHeader('cache-control', 'no-cache');
  if (isKnown(request, response, etag)) return;
  response.writeHead(200, {
    'content-type': `${type}; charset=utf-8`,
    'content-length': Buffer.byteLength(text),
  });
  response.end(request.method === 'HEAD' ? undefined : text);
}

/** @param caching by default indefinite, because the name contains a checksum prefix */
async function sendFile(
  answering: Answering,
  path: string,
  download: Download,
  caching = `public, max-age=${YEAR_S}, immutable`,
): Promise<void> {
  const { request, response } = answering;
  response.setHeader('cache-control', caching);
  if (isKnown(request, response, `"${download.sha256}"`)) return;
  response.writeHead(200, {
    'content-type': 'application/gzip',
    'content-length': download.sizeBytes,
  });
  if (request.method === 'HEAD') return void response.end();
  try {
    await pipeline(createReadStream(path), response);
  } catch (error) {
    // The client may disconnect. A truncated download fails its checksum.
    if (!hasErrno(error, 'ERR_STREAM_PREMATURE_CLOSE', 'ECONNRESET', 'EPIPE')) throw error;
  }
}

function isKnown(request: IncomingMessage, response: ServerResponse, etag: string): boolean {
  response.setHeader('etag', etag);
  const known = request.headers['if-none-match'] ?? '';
  if (!known.split(',').some((tag) => tag.trim().replace(/^W\//, '') === etag)) return false;
  response.writeHead(304);
  response.end();
  return true;
}
