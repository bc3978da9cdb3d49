import { readdirSync, readlinkSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { runtimeCommand } from '@/agent/platform/own-command';
import { shellQuote } from '@/agent/platform/shell-quote';
import { AppError } from '@/common/base/errors';
import { ANY_PLATFORM } from '@/common/fleet/agent-build';
import type { Machine } from '@/common/node/machine';
import { installScript } from '../deploy/install-script';
import { COMMAND, PROGRAM } from '../service/installation';
import type { Installer, UpgradePlan, VerifiedFiles } from './installer';
import { runToEnd } from './run-to-end';

const CURRENT = `${PROGRAM}/current`;

/**
 * Upgrades an agent of the install command or `opsbro deploy`, with the functions of `install.sh`.
 * @param node the host's Node.js that runs the agent; `undefined` if the agent includes one
 */
export function scriptInstaller(
  machine: Machine,
  node: string | undefined,
  platform: string,
): Installer {
  async function prepare({ version, path, sha256 }: VerifiedFiles): Promise<UpgradePlan> {
    const previous = basename(readlinkSync(CURRENT));
    const next = `${version}-${sha256.slice(0, 12)}`;
    const home = join(PROGRAM, next);
    // The caller has checked the free space.
    const values = {
      version,
      home,
      upload: path,
      node: node ?? '',
      platform: node ? '' : platform,
      archive: 'agent',
      archive_sum: sha256,
      archive_kb: '0',
      executables: `${platform} agent ${sha256} 0`,
    };
    const unpack = 'opsbro_started=0; umask 022; trap opsbro_clean EXIT; opsbro_put_program';
    const unpacked = await runToEnd('/bin/sh', [], { input: installScript(values, unpack) });
    if (unpacked.code !== 0)
      throw new AppError('INVALID', `Cannot unpack the build ${version}: ${unpacked.output}`);
    await requireVersion(home, version);
    return {
      install: installScript(values, `opsbro_switch\nsync -f ${PROGRAM}`),
      restore: restoreScript(previous, next),
      // The previous version stays, because the process that started the upgrade runs from it.
      cleanUp: () => removeVersionsExcept([previous, next]),
    };
  }

  async function requireVersion(home: string, version: string): Promise<void> {
    const [program = '', ...words] = runtimeCommand(node ?? join(home, 'runtime/node'));
    const query = [...words, join(home, 'opsbro.mjs'), 'version'];
    const { code, output } = await machine.run(program, query);
    if (code === 0 && output.split('\n').includes(version)) return;
    rmSync(home, { recursive: true, force: true });
    const error = /^\w*Error\b.*/m.exec(output)?.[0] ?? `exit code ${code}`;
    throw new AppError(
      'INVALID',
      code === 0
        ? `The build ${version} reports the version ${output}.`
        : `The build ${version} does not run on this host: ${error}.`,
    );
  }

  return {
    ...(node === undefined
      ? { kind: 'bundle', platform }
      : { kind: 'archive', platform: ANY_PLATFORM }),
    command: COMMAND,
    directory: PROGRAM,
    needsPrevious: false,
    prepare,
  };
}

function restoreScript(previous: string, next: string): string {
  return `case $(readlink ${CURRENT}) in
  ${shellQuote(previous)} | ${shellQuote(next)}) ;;
  *) superseded ;;
esac
ln -sfn ${shellQuote(previous)} ${CURRENT}.new
mv -fT ${CURRENT}.new ${CURRENT}
sync -f ${PROGRAM}
rm -rf ${shellQuote(join(PROGRAM, next))}`;
}

function removeVersionsExcept(kept: readonly string[]): void {
  for (const name of readdirSync(PROGRAM)) {
    if (/^(?:\d|\.new\.)/.test(name) && !kept.includes(name))
      rmSync(join(PROGRAM, name), { recursive: true, force: true });
  }
}
