import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { keyFilePath, readKeyFile, writeKeyFile } from '@/agent/cluster/transport/key-file';
import { OWNER_DIRECTORY } from '@/agent/compliance/safeguards/allowlist';
import { configFilePath, loadConfig } from '@/agent/config/load-config';
import { readKnownZones } from '@/agent/uplink/zone-store';
import { AppError } from '@/common/base/errors';
import {
  HOST_PERMISSION_NAMES,
  HOST_PERMISSIONS,
  type HostPermission,
  UPGRADE_KEYS,
} from '@/common/fleet/host-permissions';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { agentFlags } from '../../agent-flags';
import { type CommandTools, type CommonOptions, defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { AllowlistFile } from '../../permissions/allowlist-file';
import { editPermissions } from '../../permissions/edit-permissions';
import { showPermissions } from '../../permissions/show-permissions';
import { configureService } from '../../service/configure-service';
import { installedService } from '../../service/installed-service';
import type { ServiceManager } from '../../service/service-manager';
import { waitUntilStarted } from '../../service/wait-until-connected';
import { UsageError } from '../../usage-error';

const START_TIMEOUT_MS = 60_000;

type EntryOption =
  (typeof HOST_PERMISSIONS)[HostPermission]['lists'][number]['option'] | typeof UPGRADE_KEYS.option;

const entryList = z.array(z.string().min(1, 'expected a value'));
const entryOptions = Object.fromEntries(
  [...Object.values(HOST_PERMISSIONS), { lists: [UPGRADE_KEYS] }].flatMap(({ lists }) =>
    lists.map(({ option, help }) => [
      option,
      entryList.meta({ placeholder: 'entry', description: `${help} Repeatable.` }).optional(),
    ]),
  ),
) as Record<EntryOption, z.ZodOptional<typeof entryList>>;

export default defineCommand({
  path: 'agent allow',
  summary: 'Show, grant or revoke permissions on this host, and restart the service.',
  options: {
    ...entryOptions,
    masterPublicKey: z
      .string()
      .regex(/^[A-Za-z0-9+/]{43}=$/, 'expected a public master key of 44 characters')
      .optional()
      .describe("The zone's public master key, for requests without a server."),
    revoke: z.boolean().default(false).describe('Revoke the named permissions, entries or key.'),
    skipRestart: z
      .boolean()
      .default(false)
      .describe('Only write the files. Apply them with "opsbro agent service-install".'),
    json: jsonOption,
  },
  arguments: {
    permissions: z
      .array(z.enum(HOST_PERMISSION_NAMES))
      .default([])
      .describe(
        `Any of ${HOST_PERMISSION_NAMES.join(', ')}. Applies in full unless options name single entries.`,
      ),
  },
  async run(given) {
    const { data, config, masterPublicKey, revoke, skipRestart, json, ...entries } = given.options;
    const { flags, manager } = selectAgent({ ...given, options: { data, config } }, skipRestart);
    const inputs = { ...given, flags };
    const { dataDirectory, zone: configured } = loadConfig(inputs);
    const zone = configured || readKnownZones(dataDirectory)?.zone || DEFAULT_ZONE;
    const files = [
      ...editPermissions(
        { names: given.arguments.permissions, entries, revoke },
        { configFile: configFilePath(inputs), ownerDirectory: OWNER_DIRECTORY },
      ),
      ...(masterPublicKey === undefined
        ? []
        : [editMasterKey({ dataDirectory, zone }, masterPublicKey, revoke)]),
    ];
    if (revoke && files.length === 0)
      throw new UsageError('Name what to revoke, such as "opsbro agent allow --revoke commands".');
    if (files.some((file) => file instanceof AllowlistFile)) requireRoot('opsbro agent allow');
    for (const file of files) file.write();
    const edited = loadConfig(inputs);
    await showPermissions(edited, { zone, json }, given.out);
    if (files.length === 0 || skipRestart) return 0;

    const out = json ? { ...given.out, line: (text = '') => given.out.error(text) } : given.out;
    if (manager === undefined) {
      out.line('This agent is not installed as a service. The change applies when it next starts.');
      return 0;
    }
    await configureService(manager, { ...edited, configFile: flags.config }, out);
    const client = createLocalClient(socketPath(dataDirectory));
    await waitUntilStarted({ client, timeoutMs: START_TIMEOUT_MS, sleep });
    return 0;
  },
});

/** Selects the service with the paths that it was installed with, unless `--data` names another agent. */
function selectAgent(
  given: CommandTools & { readonly options: CommonOptions },
  skipRestart: boolean,
): { flags: CommonOptions; manager?: ServiceManager } {
  const flags = agentFlags(given);
  const service = installedService(systemMachine());
  const data = given.options.data ?? given.environment.opsbro.DATA;
  if (service === undefined || (skipRestart && data !== undefined)) return { flags };
  const { manager, paths } = service;
  if (paths === undefined) {
    throw new AppError(
      'INVALID',
      `Cannot read the agent's paths from ${manager.file}. Pass --data, --config and --skip-restart, then run "opsbro agent service-install".`,
    );
  }
  if (data !== undefined && resolve(flags.data ?? data) !== resolve(paths.data)) return { flags };
  requireRoot('opsbro agent allow');
  const config = flags.config ?? paths.config ?? given.environment.opsbro.CONFIG;
  return { manager, flags: { data: paths.data, config: config && resolve(config) } };
}

/**
 * Prepares to set or remove a zone's public master key.
 * @throws {AppError} NOT_FOUND without a zone key, or if another master key would be removed
 */
function editMasterKey(
  { dataDirectory, zone }: { readonly dataDirectory: string; readonly zone: string },
  publicKey: string,
  revoke: boolean,
): { write(): void } {
  if (!existsSync(keyFilePath(dataDirectory, zone))) {
    throw new AppError(
      'NOT_FOUND',
      `This node has no key for zone ${zone}. Enable gossip on the server or run "opsbro zone key import" first. Requests from the dashboard need no master key.`,
    );
  }
  const keys = readKeyFile(dataDirectory, zone);
  const masterKey = Buffer.from(publicKey, 'base64');
  if (revoke && !(keys.masterKey !== undefined && masterKey.equals(keys.masterKey))) {
    throw new AppError(
      'NOT_FOUND',
      `That is not the master key of zone ${zone}. "opsbro agent allow" shows it.`,
    );
  }
  return {
    write: () =>
      writeKeyFile(dataDirectory, zone, { ...keys, masterKey: revoke ? undefined : masterKey }),
  };
}
