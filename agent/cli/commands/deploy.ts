import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { keyFilePath } from '@/agent/cluster/transport/key-file';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import { AppError } from '@/common/base/errors';
import { type CommandTools, defineCommand } from '../define-command';
import { deployHost, type Membership } from '../deploy/deploy-host';
import { ownPayloads } from '../deploy/own-program';
import { jsonOption } from '../json-option';
import { readKeyText } from '../key-text';
import { programStart } from '../service/program-start';
import { timeoutOption } from '../timeout-option';
import { UsageError } from '../usage-error';

const TARGET = /^(?:ssh:\/\/)?(?:\w[\w.-]*@)?[\w[][\w.:\]-]*$/;

export default defineCommand({
  path: 'deploy',
  summary: 'Install or upgrade this agent on other hosts over SSH.',
  options: {
    joinFile: z
      .string()
      .optional()
      .describe(
        "File with a join string, to enrol the hosts with a server. Default: join this agent's zone.",
      ),
    upgradeOnly: z.boolean().default(false).describe('Do not enrol or join the hosts.'),
    sshConfig: z.string().optional().describe('SSH configuration file. Default: that of ssh.'),
    acceptNewHostKeys: z
      .boolean()
      .default(false)
      .describe('Trust unknown host keys. Changed keys are always rejected.'),
    parallel: z.coerce
      .number()
      .int()
      .min(1)
      .max(32)
      .default(4)
      .describe('Hosts to deploy at once. Default: 4.'),
    timeout: timeoutOption(60_000).describe(
      'Time for an agent to start before it is rolled back. Default: 60s.',
    ),
    json: jsonOption,
  },
  arguments: {
    hosts: z
      .array(z.string().regex(TARGET, 'expected HOST, USER@HOST or ssh://USER@HOST:PORT'))
      .describe('Targets, such as root@web-1 or ssh://admin@192.0.2.7:2222.'),
  },
  async run(given) {
    const { options, out } = given;
    if (options.upgradeOnly && options.joinFile !== undefined) {
      throw new UsageError('Specify either --join-file or --upgrade-only.');
    }
    const deployment = {
      ...(options.upgradeOnly ? {} : await membership(given, options.joinFile)),
      payloads: ownPayloads(programStart()),
      ssh: { configFile: options.sshConfig, acceptNewHostKeys: options.acceptNewHostKeys },
      startTimeoutMs: options.timeout,
    };
    const results = await mapConcurrently(
      options.parallel,
      [...new Set(given.arguments.hosts)],
      async (host) => {
        const progress = (line: string) => {
          if (!options.json) out.line(`${out.paint('dim', `${host}:`)} ${line}`);
        };
        try {
          return { host, result: await deployHost(host, deployment, progress), reason: '' };
        } catch (error) {
          if (AppError.is(error)) return { host, result: 'failed', reason: error.message };
          throw error;
        }
      },
    );
    if (options.json) out.json(results);
    for (const { host, result, reason } of options.json ? [] : results) {
      out.line(
        result === 'failed'
          ? `${out.paint('red', '▲ failed')} ${host}: ${reason}`
          : `${out.paint('green', `● ${result}`)} ${host}`,
      );
    }
    return results.some(({ result }) => result === 'failed') ? 1 : 0;
  },
});

async function membership(given: CommandTools, joinFile: string | undefined): Promise<Membership> {
  if (joinFile !== undefined) return { joinString: (await readKeyText(joinFile)).trim() };
  const client = await given.agent();
  const { zone, isSealed, advertised } = await client.cluster();
  const seed = advertised.find((address) => !/^(?:127\.|\[::1\])/.test(address));
  if (!isSealed || seed === undefined) {
    throw new AppError(
      'CONFLICT',
      'Other hosts cannot join this agent: it needs a zone key ("opsbro zone key generate") and a gossip address other than loopback. Alternatively, use --join-file or --upgrade-only.',
    );
  }
  const keyFileText = readFileSync(keyFilePath((await client.info()).dataDirectory, zone), 'utf8');
  return { cluster: { zone, keyFileText, seed } };
}
