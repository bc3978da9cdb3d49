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
import { gunzipSync, gzipSync } from 'node:zlib';
import { describeRelease } from '@/agent/cli/upgrade/release-files';
import { type BuildKind, SIGNED_BUILD_FILE } from '@/common/fleet/agent-build';
import { newPrivateKey, type Signer, signerOf } from '@/common/node/ed25519';
import { signBuild } from '@/common/node/signed-build';
import { packAgent } from '@/scripts/lib/agent-manifest.mjs';
import { TAR_END_BYTES } from '@/scripts/lib/tar.mjs';
import {
  buildDeb,
  buildRpm,
  DOCUMENTATION,
  EXECUTABLE,
} from '@/scripts/package/linux-packages.mjs';
import { type AgentFiles, createAgentFiles } from '@/server/api/install/agent-files';
import { buildsDirectory, UPLOAD_PREFIX } from '@/server/fleet/builds/agent-build-service';
import type { HostsServer } from './hosts-server';
import { must } from './run';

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

/** @param agentDirectory from `inject('agentDirectory')` */
export function openAgentBuilds(agentDirectory: string): AgentBuilds {
  const root = mkdtempSync(join(tmpdir(), 'opsbro-agent-builds-'));
  const original = createAgentFiles(agentDirectory)();
  const ownSigner = signerOf(newPrivateKey());

  async function make(version: string, options: BuildOptions = {}): Promise<string> {
    const { kinds = ['archive'], fault, signer = ownSigner } = options;
    const work = mkdtempSync(join(root, 'build-'));
    const [program, out] = [join(work, 'program'), join(work, 'out')];
    mkdirSync(program);
    mkdirSync(out);
    await must('tar', '-xzf', original.pathOf(original.manifest.archive), '-C', program);
    rewrite(program, original.manifest.version, version, fault && FAULTS[fault]);
    const input = { work, out, version, release: '1' };
    if (kinds.includes('deb')) await buildDeb({ ...input, payload: payloadOf(program) });
    if (kinds.includes('rpm')) await buildRpm({ ...input, payload: payloadOf(program) });
    if (kinds.includes('bundle')) await packAgent(program, version, runtimesOf(original));
    else if (kinds.includes('archive')) await packAgent(program, version);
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

function rewrite(program: string, from: string, to: string, fault = ''): void {
  const edit = (path: string, change: (text: string) => string) =>
    writeFileSync(path, change(readFileSync(path, 'utf8')));
  for (const name of readdirSync(join(program, 'chunks')))
    edit(join(program, 'chunks', name), (text) => text.replaceAll(`"${from}"`, `"${to}"`));
  edit(join(program, 'opsbro.mjs'), (text) => text.replace('\n', () => `\n${fault}\n`));
}

/** A script that runs on the host's Node.js replaces the executable, which is slow to build. */
function payloadOf(program: string): string {
  const payload = join(dirname(program), 'payload');
  cpSync(program, join(payload, DOCUMENTATION), { recursive: true });
  mkdirSync(dirname(join(payload, EXECUTABLE)), { recursive: true });
  const script = `#!/usr/local/bin/node\nimport('${DOCUMENTATION}/opsbro.mjs');\n`;
  writeFileSync(join(payload, EXECUTABLE), script, { mode: 0o755 });
  return payload;
}

/** A bundle is the compressed agent followed by the compressed Node.js, which is reused. */
function runtimesOf({ manifest, pathOf }: AgentFiles): Map<string, Buffer> {
  const agent = gunzipSync(readFileSync(pathOf(manifest.archive))).subarray(0, -TAR_END_BYTES);
  const start = gzipSync(agent).length;
  return new Map(
    manifest.executables.map((file) => [file.platform, readFileSync(pathOf(file)).subarray(start)]),
  );
}
