import { existsSync, readdirSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import {
  type AgentBuildRow,
  buildVersion,
  compareBuildVersions,
  SIGNED_BUILD_FILE,
} from '@/common/fleet/agent-build';
import { fingerprintOf } from '@/common/node/ed25519';
import { readSignedBuild, type SignedBuild, verifyBuildFile } from '@/common/node/signed-build';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { createWorkQueue } from '@/server/platform/work-queue';

export interface AgentBuildServiceDeps {
  /** The server's data directory. */
  readonly directory: string;
  /** The server's version. */
  readonly version: string;
  readonly audit: Pick<AuditService, 'recordAlone'>;
  readonly log: Log;
}

/** Starts the name of a directory that awaits publication. */
export const UPLOAD_PREFIX = 'upload-';
const BUILDS_MAX = 50;

/** Holds one directory per version, and uploads. */
export function buildsDirectory(serverDirectory: string): string {
  return join(serverDirectory, 'agent-builds');
}

/**
 * Stores signed agent builds for download. The server checks that a build is intact; only hosts
 * decide whether they trust its key.
 */
export class AgentBuildService {
  readonly #deps: AgentBuildServiceDeps;
  readonly #directory: string;
  readonly #inTurn = createWorkQueue({
    runningMax: 1,
    waitingMax: 8,
    refusal: 'Too many changes to agent builds are waiting. Try again.',
  });

  constructor(deps: AgentBuildServiceDeps) {
    this.#deps = deps;
    this.#directory = buildsDirectory(deps.directory);
  }

  /** Newest first. */
  list(): AgentBuildRow[] {
    return this.#versions()
      .sort((one, other) => compareBuildVersions(other, one))
      .flatMap((version) => {
        try {
          return [this.#rowOf(readSignedBuild(join(this.#directory, version)))];
        } catch (error) {
          this.#deps.log.warn('agent build is damaged', { version, reason: messageOf(error) });
          return [];
        }
      });
  }

  /**
   * Verifies an uploaded build and publishes it. It replaces a build of the same version.
   * @param upload a directory name below `buildsDirectory`
   * @throws {AppError} INVALID if it is not intact; CONFLICT if it is newer than the server
   */
  publish(upload: string, by: Actor): Promise<AgentBuildRow> {
    return this.#inTurn(async () => {
      const source = join(this.#directory, upload);
      const build = readSignedBuild(source);
      const { version, publicKey, files } = build;
      this.#refuseNewer(version);
      if (this.#versions().filter((other) => other !== version).length >= BUILDS_MAX) {
        throw new AppError(
          'CONFLICT',
          `The server already has ${BUILDS_MAX} agent builds. Remove one with "opsbro server builds remove".`,
        );
      }
      for (const file of files) await verifyBuildFile(source, file);
      await this.#deps.audit.recordAlone({
        by,
        action: 'agent-build.publish',
        target: `agent-build:${version}`,
        after: { publicKey, files: files.map(({ name, sha256 }) => ({ name, sha256 })) },
      });
      await rm(join(this.#directory, version), { recursive: true, force: true });
      await rename(source, join(this.#directory, version));
      return this.#rowOf(build);
    });
  }

  /** @throws {AppError} NOT_FOUND */
  remove(version: string, by: Actor): Promise<void> {
    return this.#inTurn(async () => {
      const directory = this.#directoryOf(version);
      const target = `agent-build:${version}`;
      await this.#deps.audit.recordAlone({ by, action: 'agent-build.remove', target });
      await rm(directory, { recursive: true });
    });
  }

  /**
   * The path of a build's signature file, or of a file that it lists.
   * @throws {AppError} CONFLICT for any version that is newer than the server; NOT_FOUND
   */
  pathOf(version: string, name: string): string {
    if (buildVersion.safeParse(version).success) this.#refuseNewer(version);
    const directory = this.#directoryOf(version);
    const isListed =
      name === SIGNED_BUILD_FILE ||
      readSignedBuild(directory).files.some((file) => file.name === name);
    if (isListed && existsSync(join(directory, name))) return join(directory, name);
    throw new AppError('NOT_FOUND', `The agent build ${version} has no file ${name}.`);
  }

  #versions(): string[] {
    const names = existsSync(this.#directory) ? readdirSync(this.#directory) : [];
    return names.filter((name) => buildVersion.safeParse(name).success);
  }

  #directoryOf(version: string): string {
    if (this.#versions().includes(version)) return join(this.#directory, version);
    throw new AppError(
      'NOT_FOUND',
      `The agent build ${version} is not published on the server. See "opsbro server builds list".`,
    );
  }

  #isNewer(version: string): boolean {
    return compareBuildVersions(version, this.#deps.version) > 0;
  }

  #refuseNewer(version: string): void {
    if (!this.#isNewer(version)) return;
    throw new AppError(
      'CONFLICT',
      `The agent build ${version} is newer than the server. Upgrade the server first.`,
    );
  }

  #rowOf({ version, files, publicKey }: SignedBuild): AgentBuildRow {
    const keyFingerprint = fingerprintOf(Buffer.from(publicKey, 'base64'));
    return { version, files, publicKey, keyFingerprint, isNewerThanServer: this.#isNewer(version) };
  }
}
