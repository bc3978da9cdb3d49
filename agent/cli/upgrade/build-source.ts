import { createReadStream, createWriteStream } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { openServerDownload, type ServerDownload } from '@/agent/uplink/server-download';
import type { UplinkStatus } from '@/agent/uplink/uplink-status';
import { AppError, messageOf } from '@/common/base/errors';
import {
  type BuildFile,
  buildFileLabel,
  SIGNED_BUILD_BYTES_MAX,
  SIGNED_BUILD_FILE,
} from '@/common/fleet/agent-build';
import { parseSignedBuild, verifyBuildFile } from '@/common/node/signed-build';
import { systemClock } from '@/common/node/system-clock';

/** Where signed builds come from. Nothing that it returns is trusted. */
export interface BuildSource {
  /** For messages. */
  readonly name: string;
  open(version: string, file: string): Promise<Readable>;
}

export function directorySource(directory: string): BuildSource {
  return { name: directory, open: async (_, file) => createReadStream(join(directory, file)) };
}

const REFUSAL_BYTES_MAX = 1_024;

/**
 * The server that the agent reports to. Opening a file of a version that is newer than the server
 * throws CONFLICT, whether or not it is published.
 */
export function serverSource(
  { serverUrl, through }: Pick<UplinkStatus, 'serverUrl' | 'through'>,
  pins: readonly string[],
): BuildSource {
  let download: ServerDownload | undefined;
  const request = async (path: string): Promise<IncomingMessage> => {
    if (serverUrl === null)
      throw new AppError('NOT_FOUND', 'This agent has no server. Name signed files with --from.');
    try {
      download ??= await openServerDownload(serverUrl, pins, systemClock);
      return await download(path);
    } catch (cause) {
      const reason =
        through === null
          ? messageOf(cause).replace(/\.$/, '')
          : `this node connects through the relay ${through}, which does not carry downloads. Copy the signed files to the host and use --from`;
      throw new AppError('UNREACHABLE', `Cannot download from ${serverUrl}: ${reason}.`, { cause });
    }
  };
  return {
    name: 'the server',
    async open(version, file) {
      const response = await request(`/builds/${version}/${file}`);
      const { statusCode, headers } = response;
      if (statusCode === 200) return response;
      const text = (await readText(response, REFUSAL_BYTES_MAX).catch(() => '')).trim();
      const isExplained = text !== '' && headers['content-type']?.startsWith('text/plain');
      throw new AppError(
        statusCode === 409 ? 'CONFLICT' : 'NOT_FOUND',
        isExplained ? text : `The server returned HTTP ${statusCode} for ${file} of ${version}.`,
      );
    },
  };
}

export interface WantedFile extends Pick<BuildFile, 'kind' | 'platform'> {
  readonly version: string;
  /** The public keys that the host trusts. */
  readonly keys: readonly string[];
}

/**
 * Reads a build's manifest, and selects the file for this host.
 * @throws {AppError} unless a trusted key signed such a file for exactly this version
 */
export async function findSignedFile(source: BuildSource, wanted: WantedFile): Promise<BuildFile> {
  const { version, keys, kind, platform } = wanted;
  const origin = `${SIGNED_BUILD_FILE} from ${source.name}`;
  const stream = await source.open(version, SIGNED_BUILD_FILE);
  const text = await readText(stream, SIGNED_BUILD_BYTES_MAX).catch(unreadable(origin));
  const build = parseSignedBuild(text, origin);
  if (!keys.includes(build.publicKey)) {
    throw new AppError(
      'FORBIDDEN',
      `The build from ${source.name} is signed with ${build.publicKey}, which is not in upgrades.keys on this host.`,
    );
  }
  if (build.version !== version)
    throw new AppError('INVALID', `${origin} is signed for ${build.version}, not ${version}.`);
  const file = build.files.find((one) => one.kind === kind && one.platform === platform);
  if (file !== undefined) return file;
  throw new AppError(
    'NOT_FOUND',
    `The build ${version} from ${source.name} has no "${buildFileLabel(wanted)}" file, which this host needs. Add it and sign the build again.`,
  );
}

/**
 * Copies a file to a directory that only root can modify, and verifies the copy.
 * @returns its path
 * @throws {AppError} unless it has the signed size and checksum
 */
export async function fetchSignedFile(
  source: BuildSource,
  version: string,
  file: BuildFile,
  directory: string,
): Promise<string> {
  const path = join(directory, file.name);
  const stream = await source.open(version, file.name);
  await pipeline(
    upTo(stream, file.sizeBytes),
    createWriteStream(path, { flags: 'wx', mode: 0o600, flush: true }),
  ).catch(unreadable(`${file.name} from ${source.name}`));
  await verifyBuildFile(directory, file);
  return path;
}

async function* upTo(stream: Readable, bytesMax: number): AsyncGenerator<Buffer> {
  let sizeBytes = 0;
  for await (const piece of stream) {
    sizeBytes += piece.length;
    if (sizeBytes > bytesMax) throw new Error(`it is larger than ${bytesMax} bytes`);
    yield piece;
  }
}

async function readText(stream: Readable, bytesMax: number): Promise<string> {
  const pieces: Buffer[] = [];
  for await (const piece of upTo(stream, bytesMax)) pieces.push(piece);
  return Buffer.concat(pieces).toString();
}

function unreadable(what: string): (cause: unknown) => never {
  return (cause) => {
    throw new AppError('INVALID', `Cannot copy ${what}: ${messageOf(cause)}.`, { cause });
  };
}
