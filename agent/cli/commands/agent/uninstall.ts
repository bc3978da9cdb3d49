import { createInterface } from 'node:readline/promises';
import { z } from 'zod';
import { loadConfig } from '@/agent/config/load-config';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import { type Machine, systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { defineCommand } from '../../define-command';
import type { Output } from '../../output';
import { detectServiceManager } from '../../service/detect-manager';
import { refuseOtherAgent } from '../../service/install-service';
import { findInstallation } from '../../service/installation';
import type { ServiceManager } from '../../service/service-manager';
import { UsageError } from '../../usage-error';

export default defineCommand({
  path: 'agent uninstall',
  summary: "Remove the agent's service, program, settings, key and data.",
  options: {
    keepData: z.boolean().optional().describe('Keep the key, outbox and logs.'),
    yes: z.boolean().optional().describe('Skip confirmation.'),
  },
  arguments: {},
  async run({ options, environment, currentDirectory, packsDirectory, out }) {
    if (isWindows)
      throw new UsageError('On Windows, uninstall OpsBro agent under Settings > Apps.');
    requireRoot('opsbro agent uninstall');
    const { dataDirectory } = loadConfig({
      environment,
      flags: options,
      currentDirectory,
      packsDirectory,
    });
    const machine = systemMachine();
    const manager = managerOf(machine);
    await refuseOtherAgent(manager, dataDirectory);
    const installation = findInstallation({
      machine,
      manager,
      dataDirectory: options.keepData === true ? undefined : dataDirectory,
    });
    if (installation.parts.length === 0) {
      out.line('The agent is not installed.');
      return 0;
    }
    if (options.yes !== true && !(await isAgreed(installation.parts, out))) {
      out.line('Nothing was removed.');
      return 1;
    }
    const { removed, left } = await installation.remove();
    for (const path of removed) out.line(`Removed ${path}`);
    for (const path of left) out.line(`Skipped ${path}, which does not belong to the agent`);
    out.line('Revoke the node on the server if you have not yet, or it will alert as stopped.');
    return 0;
  },
});

function managerOf(machine: Machine): ServiceManager | undefined {
  try {
    return detectServiceManager(machine);
  } catch (error) {
    if (AppError.is(error) && error.code === 'NOT_FOUND') return undefined;
    throw error;
  }
}

async function isAgreed(parts: readonly string[], out: Output): Promise<boolean> {
  if (!process.stdin.isTTY) {
    throw new UsageError('Cannot prompt for confirmation. Use --yes to remove the agent.');
  }
  out.line('This stops the agent and removes:');
  for (const part of parts) out.line(`  ${part}`);
  const lines = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await lines.question('Continue? [y/N] ');
  lines.close();
  return /^y(es)?$/i.test(answer.trim());
}
