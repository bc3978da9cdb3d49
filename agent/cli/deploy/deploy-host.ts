import { version } from '@/agent/platform/version';
import { AppError } from '@/common/base/errors';
import { installScript } from './install-script';
import type { Payload } from './own-program';
import { runOverSsh, type SshOptions } from './ssh';

/** What a deployed agent joins. With neither part, its membership stays as it is. */
export interface Membership {
  readonly joinString?: string;
  readonly cluster?: { readonly zone: string; readonly keyFileText: string; readonly seed: string };
}

export interface Deployment extends Membership {
  readonly payloads: readonly Payload[];
  readonly ssh: SshOptions;
  readonly startTimeoutMs: number;
}

const AS_ROOT = 'if [ "$(id -u)" = 0 ]; then exec sh; else exec sudo -n sh; fi';
const UPLOAD = 'umask 077; f=$(mktemp) && cat >"$f" && echo "opsbro-result: $f"';

/**
 * Installs or upgrades the agent on one host.
 * @returns `installed`, `upgraded` or `restarted`
 * @throws {AppError} with the reason, and whether the host was rolled back
 */
export async function deployHost(
  target: string,
  deployment: Deployment,
  progress: (line: string) => void,
): Promise<string> {
  const { payloads, ssh, joinString, cluster } = deployment;
  const programs = programValues(payloads);
  const kind = await runOverSsh(target, ssh, {
    command: AS_ROOT,
    input: installScript(programs, 'opsbro_probe'),
  });
  const payload = payloads.find((each) => each.kind === kind);
  if (payload === undefined) throw new AppError('NOT_FOUND', `No agent is available for ${kind}.`);
  progress(`uploading ${Math.ceil(payload.content.length / 1e6)} MB`);
  const upload = await runOverSsh(target, ssh, { command: UPLOAD, input: payload.content });
  const values = {
    ...programs,
    upload,
    start_seconds: String(Math.ceil(deployment.startTimeoutMs / 1_000)),
    join_string: joinString ?? '',
    zone: cluster?.zone ?? '',
    zone_key: cluster?.keyFileText ?? '',
    seed: cluster?.seed ?? '',
  };
  return runOverSsh(target, ssh, {
    command: AS_ROOT,
    input: installScript(values, 'opsbro_deploy'),
    onLine: progress,
  });
}

function programValues(payloads: readonly Payload[]): Record<string, string> {
  const archive = payloads.find(({ kind }) => kind === 'archive');
  return {
    version,
    archive: archive?.kind ?? '',
    archive_sum: archive?.sha256 ?? '',
    archive_kb: String(archive?.kilobytes ?? 0),
    executables: payloads
      .filter((each) => each !== archive)
      .map(({ kind, sha256, kilobytes }) => `${kind} ${kind} ${sha256} ${kilobytes}`)
      .join('\n'),
  };
}
