import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';
import type { Signer } from '@/common/node/ed25519';
import { nodeIdOf } from '@/common/node/node-id';
import {
  isEndorsed,
  lineageOf,
  lineageUpTo,
  memberIdOf,
  withSuccessor,
} from './gossip/key-lineage';
import type { KeyLineage } from './gossip/message';

/** A key and the node that it identifies. */
interface NodeKey extends Signer {
  readonly nodeId: string;
}

const bytesOf = (count: number) =>
  z.base64().transform((text, context) => {
    const bytes = new Uint8Array(Buffer.from(text, 'base64'));
    if (bytes.length !== count) context.addIssue(`expected ${count} bytes`);
    return bytes;
  });

const lineageFile = z.strictObject({
  firstKey: bytesOf(32),
  successions: z.array(z.strictObject({ publicKey: bytesOf(32), endorsement: bytesOf(64) })),
});

/**
 * Reads this node's key lineage, `identity/lineage.json`, which lets members that know the first
 * key trust the current one.
 * @param directory the identity directory
 * @param previous the previous key, for a node that rotated its key before this file existed
 * @throws {AppError} INVALID if no chain leads from the first key to the current one
 */
export function readLineage(
  directory: string,
  key: NodeKey,
  previous: Signer | undefined,
): KeyLineage {
  const lineage = findLineage(directory, key, previous);
  if (lineage !== undefined) return lineage;
  throw new AppError(
    'INVALID',
    `${pathIn(directory)} does not link this node's first key to its current key, so other agents cannot verify it: restore the file from a backup, or create a new identity with "opsbro agent rekey".`,
  );
}

/**
 * Endorses the next key with the current one. Call before activating it, so that a crash cannot
 * leave an unendorsed key.
 */
export function endorseNextKey(
  directory: string,
  key: NodeKey,
  previous: Signer | undefined,
  nextPublicKey: Uint8Array,
): void {
  const lineage = findLineage(directory, key, previous);
  if (lineage !== undefined) write(directory, withSuccessor(lineage, key, nextPublicKey));
}

function findLineage(
  directory: string,
  key: NodeKey,
  previous: Signer | undefined,
): KeyLineage | undefined {
  const known = lineageUpTo(readFile(directory) ?? lineageOf(key.publicKey), key.publicKey);
  if (known !== undefined && isOf(known, key.nodeId)) return known;
  if (previous === undefined || nodeIdOf(previous.publicKey) !== key.nodeId) return undefined;
  return withSuccessor(lineageOf(previous.publicKey), previous, key.publicKey);
}

function isOf(lineage: KeyLineage, nodeId: string): boolean {
  return memberIdOf(lineage) === nodeId && isEndorsed(lineage);
}

function write(directory: string, { firstKey, successions }: KeyLineage): void {
  const text = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64');
  const file = {
    firstKey: text(firstKey),
    successions: successions.map(({ publicKey, endorsement }) => ({
      publicKey: text(publicKey),
      endorsement: text(endorsement),
    })),
  };
  writeFileAtomic(pathIn(directory), `${JSON.stringify(file)}\n`);
}

/** A damaged file counts as missing: it is either rebuilt or reported by the caller. */
function readFile(directory: string): KeyLineage | undefined {
  try {
    return lineageFile.safeParse(parseJson(readFileSync(pathIn(directory), 'utf8'))).data;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return undefined;
    throw error;
  }
}

function pathIn(directory: string): string {
  return join(directory, 'lineage.json');
}
