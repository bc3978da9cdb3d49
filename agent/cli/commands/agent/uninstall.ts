import { statSync } from 'node:fs';
import { createInterface } from 'node:readline/promises';
import { z } from 'zod';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { loadConfig } from '@/agent/config/load-config';
import { readServerFile } from '@/agent/uplink/server-file';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import { type Machine, systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { defineCommand } from '../../define-command';
import type { Output } from '../../output';
import { requireDataMount } from '../../service/data-mount';
import { detectServiceManager } from '../../service/detect-manager';
import { refuseOtherAgent } from '../../service/install-service';
import { findInstallation, type Removal } from '../../service/installation';
import type { ServiceManager } from '../../service/service-manager';
import { UsageError } from '../../usage-error';

const REVOKED =
  'The server has revoked this node and ended its alerts. Its history stays until you remove the node there.';
const NOT_REVOKED =
  'The server was not notified. Revoke the node there if you have not yet, or it will alert as stopped.';

export default defineCommand({
  path: 'agent uninstall',
  summary: "Revoke this node, and remove the agent's service, program, settings, key and data.",
  options: {
    keepData: z
      .boolean()
      .optional()
      .describe('Keep the key, outbox and logs, and do not revoke the node.'),
    yes: z.boolean().optional().describe('Skip confirmation.'),
  },
  arguments: {},
  async run({ options, environment, currentDirectory, packsDirectory, out }) {
    if (isWindows)
      throw new UsageError('On Windows, uninstall OpsBro agent under Settings > Apps.');
    requireRoot('opsbro agent uninstall');
    const { dataDirectory, server } = loadConfig({
      environment,
      flags: options,
      currentDirectory,
      packsDirectory,
    });
    const machine = systemMachine();
    const manager = managerOf(machine);
    await refuseOtherAgent(manager, dataDirectory);
    const keepsNode = options.keepData === true;
    if (!keepsNode) requireDataMount(machine, dataDirectory);
    const installation = findInstallation({
      machine,
      manager,
      dataDirectory: keepsNode ? undefined : dataDirectory,
    });
    if (installation.parts.length === 0) {
      out.line('The agent is not installed.');
      return 0;
    }
    if (options.yes !== true && !(await isAgreed(installation.parts, keepsNode, out))) {
      out.line('Nothing was removed.');
      return 1;
    }
    const hasServer = server !== '' || isEnrolled(dataDirectory);
    const isRetired = !keepsNode && (await retire(dataDirectory));
    showRemoval(await installation.remove(), out);
    if (hasServer) out.line(isRetired ? REVOKED : NOT_REVOKED);
    return 0;
  },
});

function showRemoval({ removed, mounts, left }: Removal, out: Output): void {
  for (const path of removed) out.line(`Removed ${path}`);
  for (const path of mounts)
    out.line(`Kept the mount point ${path}${isDirectory(path) ? ' and removed its content' : ''}`);
  for (const path of left) out.line(`Skipped ${path}, which does not belong to the agent`);
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function isEnrolled(dataDirectory: string): boolean {
  try {
    return readServerFile(dataDirectory) !== undefined;
  } catch {
    return true;
  }
}

/** An agent that is stopped, disconnected or older must still be removable. */
function retire(dataDirectory: string): Promise<boolean> {
  return createLocalClient(socketPath(dataDirectory))
    .retire()
    .then(
      () => true,
      () => false,
    );
}

function managerOf(machine: Machine): ServiceManager | undefined {
  try {
    return detectServiceManager(machine);
  } catch (error) {
    if (AppError.is(error) && error.code === 'NOT_FOUND') return undefined;
    throw error;
  }
}

async function isAgreed(
  parts: readonly string[],
  keepsNode: boolean,
  out: Output,
): Promise<boolean> {
  if (!process.stdin.isTTY) {
    throw new UsageError('Cannot prompt for confirmation. Use --yes to remove the agent.');
  }
  out.line('This stops the agent and removes:');
  for (const part of parts) out.line(`  ${part}`);
  if (!keepsNode) out.line('It also revokes this node on its server. This cannot be undone.');
  const lines = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await lines.question('Continue? [y/N] ');
  lines.close();
  return /^y(es)?$/i.test(answer.trim());
}
