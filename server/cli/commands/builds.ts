import { createWriteStream, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { copyFile, type FileHandle, open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { buildFileLabel, buildVersion, SIGNED_BUILD_FILE } from '@/common/fleet/agent-build';
import { readSignedBuild } from '@/common/node/signed-build';
import { createAgentFiles } from '@/server/api/install/agent-files';
import { buildsDirectory, UPLOAD_PREFIX } from '@/server/fleet/builds/agent-build-service';
import { asOwner } from '../as-owner';
import { defineCommand } from '../define-command';
import { jsonOption, SERVER_OPTIONS } from '../options';

export const BUILD_COMMANDS = [
  defineCommand({
    path: 'builds export',
    summary: 'Copy the agent that new nodes install to a directory, for signing.',
    options: { json: jsonOption },
    arguments: { directory: z.string().describe('Destination. It is created if necessary.') },
    async run({ options, arguments: { directory }, projectDirectory, out }) {
      const { manifest, pathOf } = createAgentFiles(join(projectDirectory, 'dist/agent'))();
      const files = [manifest.archive, ...manifest.executables];
      try {
        mkdirSync(directory, { recursive: true });
        for (const file of files) await copyFile(pathOf(file), join(directory, file.name));
      } catch (cause) {
        throw new AppError('INVALID', `Cannot write to ${directory}: ${messageOf(cause)}.`);
      }
      const { version } = manifest;
      if (options.json) out.json({ version, files: files.map(({ name }) => name) });
      else out.line(`Copied agent ${version} to ${directory}. Sign it with "opsbro builds sign".`);
    },
  }),
  defineCommand({
    path: 'builds publish',
    summary: 'Publish a signed build for agent upgrades.',
    options: SERVER_OPTIONS,
    arguments: { directory: z.string().describe('Directory that "opsbro builds sign" signed.') },
    async run({ options, arguments: { directory }, consoleClient, places, out }) {
      const { api, pid } = consoleClient(options);
      // Copy nothing unless a server is running.
      await pid();
      const build = await withUpload(places.serverDirectory(options), directory, (upload) =>
        api.agentBuilds.publish.mutate({ upload }),
      );
      if (options.json) out.json(build);
      else out.line(`Published ${build.version}: ${build.files.map(buildFileLabel).join(', ')}.`);
    },
  }),
  defineCommand({
    path: 'builds list',
    summary: 'List the published agent builds, newest first.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, client, out }) {
      const builds = await client(options).api.agentBuilds.list.query();
      if (options.json) return out.json(builds);
      out.table(
        ['version', 'key', 'files'],
        builds.map(({ version, isNewerThanServer, publicKey, files }) => [
          isNewerThanServer ? `${version} (newer than the server)` : version,
          publicKey,
          files.map(buildFileLabel).join(', '),
        ]),
      );
    },
  }),
  defineCommand({
    path: 'builds remove',
    summary: 'Delete a published agent build. This cannot be undone.',
    options: SERVER_OPTIONS,
    arguments: { version: buildVersion.describe('Version, such as 0.2.1.') },
    async run({ options, arguments: { version }, client, out }) {
      await client(options).api.agentBuilds.remove.mutate({ version });
      if (options.json) out.json({ version });
      else out.line(`Removed the agent build ${version}.`);
    },
  }),
];

/**
 * Copies a signed build into the server's directory for the duration of `work`, because the
 * server's account and sandbox may not let it read the source.
 */
async function withUpload<Result>(
  serverDirectory: string,
  source: string,
  work: (upload: string) => Promise<Result>,
): Promise<Result> {
  const names = [SIGNED_BUILD_FILE, ...readSignedBuild(source).files.map(({ name }) => name)];
  const parent = buildsDirectory(serverDirectory);
  const failed = (cause: unknown): never => {
    throw new AppError('INVALID', `Cannot copy ${source} to ${parent}: ${messageOf(cause)}.`);
  };
  const opened = new Map<string, FileHandle>();
  try {
    for (const name of names) opened.set(name, await open(join(source, name)).catch(failed));
    return await asOwner(serverDirectory, async () => {
      mkdirSync(parent, { recursive: true, mode: 0o700 });
      const upload = mkdtempSync(join(parent, UPLOAD_PREFIX));
      try {
        for (const [name, file] of opened) {
          const copy = createWriteStream(join(upload, name), { flush: true });
          await pipeline(file.createReadStream(), copy).catch(failed);
        }
        return await work(basename(upload));
      } finally {
        rmSync(upload, { recursive: true, force: true });
      }
    });
  } finally {
    for (const file of opened.values()) await file.close();
  }
}
