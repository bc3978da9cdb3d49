import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { AppError } from '@/common/base/errors';
import type { ProgramStart } from '../service/service-definition';

/** A gzip file that installs this agent elsewhere. */
export interface Payload {
  /** `archive` for hosts with Node, otherwise a platform such as `linux-x64`. */
  readonly kind: string;
  readonly content: Buffer;
  readonly sha256: string;
  /** Disk space needed to unpack it. */
  readonly kilobytes: number;
}

/** @throws {AppError} NOT_FOUND if this installation has no copy of itself */
export function ownPayloads({ execPath, script }: ProgramStart): Payload[] {
  if (script === undefined) {
    return [
      payload(
        `${process.platform}-${process.arch}`,
        gzipSync(readFileSync(execPath), { level: 1 }),
      ),
    ];
  }
  const directory = programDirectory(script);
  const payloads = readdirSync(directory).flatMap((name) => {
    const kind = /^opsbro-agent.*\.tar\.gz$/.test(name)
      ? 'archive'
      : /^opsbro-(linux-\w+(?:-musl)?)-.*\.gz$/.exec(name)?.[1];
    return kind === undefined ? [] : [payload(kind, readFileSync(join(directory, name)))];
  });
  if (payloads.length > 0) return payloads;
  throw new AppError(
    'NOT_FOUND',
    `${directory} has no agent archive to deploy. Reinstall OpsBro, or run "npm run build" in a checkout.`,
  );
}

/** The `opsbro` command of a checkout or npm package loads the agent from below `dist`. */
function programDirectory(script: string): string {
  const own = dirname(realpathSync(script));
  const candidates = [own, join(own, '../dist/agent'), join(own, '../dist/package/dist/agent')];
  return candidates.find((path) => existsSync(join(path, 'v8-flags.json'))) ?? own;
}

function payload(kind: string, content: Buffer): Payload {
  // A gzip file ends with the uncompressed size of its last member. In a bundle that is Node.js,
  // and the margin covers the agent.
  const bytes = content.length + content.readUInt32LE(content.length - 4);
  return {
    kind,
    content,
    sha256: createHash('sha256').update(content).digest('hex'),
    kilobytes: Math.ceil((bytes * 1.1) / 1_024) + 1_024,
  };
}
