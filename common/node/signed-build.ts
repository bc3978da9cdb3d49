import { createHash } from 'node:crypto';
import { createReadStream, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import {
  BUILD_KEY,
  type BuildFile,
  type BuildManifest,
  buildManifest,
  SIGNED_BUILD_BYTES_MAX,
  SIGNED_BUILD_FILE,
} from '@/common/fleet/agent-build';
import { isSignedBy, type Signer } from './ed25519';

/** The manifest stays text, so that the signature covers fields that a reader does not know. */
const envelope = z.object({
  manifest: z.string(),
  publicKey: z.string().regex(BUILD_KEY),
  signature: z.base64(),
});

/** A manifest with a valid signature. Whether to trust `publicKey` is the reader's decision. */
export interface SignedBuild extends BuildManifest {
  readonly publicKey: string;
}

/** The prefix keeps a signature for another purpose from being valid for a build. */
function transcriptOf(manifest: string): Uint8Array {
  return Buffer.from(`opsbro agent build 1\n${manifest}`);
}

/** @returns the content of `signed-build.json` */
export function signBuild(build: BuildManifest, signer: Signer): string {
  const manifest = JSON.stringify(build);
  const publicKey = Buffer.from(signer.publicKey).toString('base64');
  const signature = Buffer.from(signer.sign(transcriptOf(manifest))).toString('base64');
  return `${JSON.stringify({ manifest, publicKey, signature }, null, 2)}\n`;
}

/**
 * @param origin where the text comes from, for errors
 * @throws {AppError} INVALID for a malformed text or an invalid signature
 */
export function parseSignedBuild(text: string, origin: string): SignedBuild {
  const invalid = (problem: string) =>
    new AppError(
      'INVALID',
      `${origin} ${problem}. Sign the build again with "opsbro builds sign".`,
    );
  const signed = envelope.safeParse(parseJson(text)).data;
  if (signed === undefined) throw invalid('is truncated or is not a signed build');
  const { manifest, publicKey, signature } = signed;
  const key = Buffer.from(publicKey, 'base64');
  if (!isSignedBy(key, transcriptOf(manifest), Buffer.from(signature, 'base64')))
    throw invalid('has an invalid signature');
  const build = buildManifest.safeParse(parseJson(manifest)).data;
  if (build === undefined) throw invalid('has an invalid manifest');
  return { ...build, publicKey };
}

/** @throws {AppError} NOT_FOUND without a signature file; otherwise as `parseSignedBuild` */
export function readSignedBuild(directory: string): SignedBuild {
  const path = join(directory, SIGNED_BUILD_FILE);
  let text: string;
  try {
    text = statSync(path).size > SIGNED_BUILD_BYTES_MAX ? '' : readFileSync(path, 'utf8');
  } catch (cause) {
    const message = `Cannot read ${path}: ${messageOf(cause)}. "opsbro builds sign" creates it.`;
    throw new AppError('NOT_FOUND', message, { cause });
  }
  return parseSignedBuild(text, path);
}

/** @throws {AppError} NOT_FOUND if the file cannot be read */
export async function measureFile(path: string): Promise<Pick<BuildFile, 'sizeBytes' | 'sha256'>> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  try {
    for await (const piece of createReadStream(path)) {
      hash.update(piece);
      sizeBytes += piece.length;
    }
  } catch (cause) {
    throw new AppError('NOT_FOUND', `Cannot read ${path}: ${messageOf(cause)}.`, { cause });
  }
  return { sizeBytes, sha256: hash.digest('hex') };
}

/** @throws {AppError} INVALID if the file in the directory is not the signed one */
export async function verifyBuildFile(directory: string, file: BuildFile): Promise<void> {
  const { sizeBytes, sha256 } = await measureFile(join(directory, file.name));
  if (sizeBytes === file.sizeBytes && sha256 === file.sha256) return;
  const problem =
    sizeBytes === file.sizeBytes
      ? 'does not have the signed SHA-256'
      : `has ${sizeBytes} bytes instead of the signed ${file.sizeBytes}`;
  throw new AppError('INVALID', `${file.name} ${problem}. Replace it with the original file.`);
}
