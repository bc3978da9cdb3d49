import { existsSync, readFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { messageOf } from '@/common/base/errors';
import { writeFileAtomic } from '@/common/node/atomic-file';
import { type JoinString, parseJoinString } from '@/common/protocol/join-string';
import { readServerFile } from '../server-file';
import { type JoinNodeOptions, joinNode } from './join-node';
import { readJoinString } from './read-join-string';

export interface JoinAtStartOptions extends Omit<JoinNodeOptions, 'join'> {
  /** `OPSBRO_JOIN` */
  readonly text: string | undefined;
  /** `OPSBRO_JOIN_FILE`, which takes precedence. */
  readonly file: string | undefined;
}

/**
 * Enrols the node with a join string that stays in its environment, such as a Compose file. Each
 * join string is used once, and an enrolled node starts even if a new one fails.
 * @returns warnings
 * @throws {AppError} if the node is not enrolled and cannot be
 */
export async function joinAtStart(options: JoinAtStartOptions): Promise<string[]> {
  const { dataDirectory } = options;
  const isEnrolled = readServerFile(dataDirectory) !== undefined;
  const usedPath = joinPath(dataDirectory, 'identity', 'join-token-id');
  try {
    const join = await joinStringOf(options);
    if (isEnrolled && existsSync(usedPath) && readFileSync(usedPath, 'utf8') === join.tokenId)
      return [];
    await joinNode({ ...options, join });
    writeFileAtomic(usedPath, join.tokenId);
    return [];
  } catch (error) {
    if (!isEnrolled) throw error;
    return [`The join string was not used, and the node keeps its server. ${messageOf(error)}`];
  }
}

async function joinStringOf({ text = '', file }: JoinAtStartOptions): Promise<JoinString> {
  return file === undefined ? parseJoinString(text) : readJoinString(file);
}
