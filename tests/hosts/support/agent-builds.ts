import { randomBytes } from 'node:crypto';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describeRelease } from '@/agent/cli/upgrade/release-files';
import { VERSION } from '@/common/base/version';
import { type BuildKind, SIGNED_BUILD_FILE } from '@/common/fleet/agent-build';
import { newPrivateKey, type Signer, signerOf } from '@/common/node/ed25519';
import { signBuild } from '@/common/node/signed-build';
import {
  buildDeb,
  buildRpm,
  COMMAND,
  DOCUMENTATION,
  EXECUTABLE,
} from '@/scripts/package/linux-packages.mjs';
import { buildsDirectory, UPLOAD_PREFIX } from '@/server/fleet/builds/agent-build-service';
import type { HostsServer } from './hosts-server';
import { must } from './run';
import { copySmallAgent, packWithNode } from './small-agent';

export interface BuildOptions {
  /** Default: `archive`, for hosts with Node.js. */
  readonly kinds?: readonly BuildKind[];
  /** `crashes` exits soon after the agent's start; `broken` fails in every command. */
  readonly fault?: keyof typeof FAULTS;
  /** Default: the key of `publicKey`. */
  readonly signer?: Signer;
}

/** Signed builds of any version, derived from the agent under test. */
export interface AgentBuilds extends Disposable {
  /** For `opsbro agent allow --upgrade-key`. */
  readonly publicKey: string;
  /** @returns the directory of the signed build */
  make(version: string, options?: BuildOptions): Promise<string>;
  /**
   * Makes a build and publishes it. The server's version must not be older.
   * @returns its directory on the server
   */
  publish(server: HostsServer, version: string, options?: BuildOptions): Promise<string>;
  /** Publishes a directory that `make` has returned. */
  upload(server: HostsServer, build: string): Promise<void>;
}

const FAULTS = {
  crashes: "if (process.argv.includes('start')) setTimeout(() => process.exit(3), 1_500);",
  broken: "throw new Error('broken build');",
} as const;

export function openAgentBuilds(): AgentBuilds {
  const root = mkdtempSync(join(tmpdir(), 'opsbro-agent-builds-'));
  const ownSigner = signerOf(newPrivateKey());

  async function make(version: string, options: BuildOptions = {}): Promise<string> {
    const { kinds = ['archive'], fault, signer = ownSigner } = options;
    const work = mkdtempSync(join(root, 'build-'));
    const [program, out] = [join(work, 'program'), join(work, 'out')];
    mkdirSync(out);
    await copySmallAgent(program);
    await rewrite(program, VERSION, version, fault && FAULTS[fault]);
    const input = { work, out, version, release: '1' };
    if (kinds.includes('deb')) await buildDeb({ ...input, payload: await payloadOf(program) });
    if (kinds.includes('rpm')) await buildRpm({ ...input, payload: await payloadOf(program) });
    if (kinds.includes('bundle')) await packWithNode(program, version);
    else if (kinds.includes('archive')) await packQuickly(program, out, version);
    for (const name of archivesIn(program, kinds)) renameSync(join(program, name), join(out, name));
    writeFileSync(join(out, SIGNED_BUILD_FILE), signBuild(await describeRelease(out), signer));
    return out;
  }

  return {
    upload,
    publicKey: Buffer.from(ownSigner.publicKey).toString('base64'),
    make,
    async publish(server, version, options) {
      await upload(server, await make(version, options));
      return join(buildsDirectory(server.directory), version);
    },
    [Symbol.dispose]: () => rmSync(root, { recursive: true, force: true }),
  };
}

async function upload(server: HostsServer, build: string): Promise<void> {
  const name = `${UPLOAD_PREFIX}test`;
  cpSync(build, join(buildsDirectory(server.directory), name), { recursive: true });
  await server.admin().agentBuilds.publish({ upload: name });
}

function archivesIn(program: string, kinds: readonly BuildKind[]): string[] {
  return readdirSync(program)
    .filter((name) => name.endsWith('.tar.gz'))
    .filter((name) => kinds.includes(name.startsWith('opsbro-agent-') ? 'archive' : 'bundle'));
}

async function rewrite(program: string, from: string, to: string, fault = ''): Promise<void> {
  const edit = (path: string, change: (text: string) => string) =>
    writeFileSync(path, change(readFileSync(path, 'utf8')));
  const paths = await must('grep', '-rlF', `"${from}"`, join(program, 'chunks'));
  for (const path of paths.trim().split('\n'))
    edit(path, (text) => text.replaceAll(`"${from}"`, `"${to}"`));
  edit(join(program, 'opsbro.mjs'), (text) => text.replace('\n', () => `\n${fault}\n`));
}

/** A script that runs on the host's Node.js replaces the executable, which is slow to build. */
async function payloadOf(program: string): Promise<string> {
  const payload = join(dirname(program), 'payload');
  mkdirSync(dirname(join(payload, DOCUMENTATION)), { recursive: true });
  await must('cp', '-alfT', program, join(payload, DOCUMENTATION));
  const script = `#!/usr/local/bin/node\nimport('${DOCUMENTATION}/opsbro.mjs');\n`;
  for (const path of [COMMAND, EXECUTABLE]) {
    mkdirSync(dirname(join(payload, path)), { recursive: true });
    writeFileSync(join(payload, path), script, { mode: 0o755 });
  }
  return payload;
}

/** As `packAgent`, with the fastest compression and without a manifest. */
async function packQuickly(program: string, out: string, version: string): Promise<void> {
  const archive = join(out, `opsbro-agent-${version}-${randomBytes(6).toString('hex')}.tar.gz`);
  await must('tar', '-I', 'gzip -1', '-cf', archive, '-C', program, ...readdirSync(program));
}
