import { HOST_PERMISSION_NAMES } from '@/common/fleet/host-permissions';
import type { AgentManifest, Download } from './agent-files';

/** How a new machine reaches this server. */
export interface InstallEndpoint {
  /** Whether the public port uses TLS, directly or through a proxy. */
  readonly isEncrypted: boolean;
  /** The base64 SHA-256 of the public key, if no public CA signed the certificate. */
  readonly spkiPin: string | null;
}

/**
 * Fills the install script with downloads, checksums and the server's identity. It contains no
 * secrets or request data.
 * @param template `install.sh`, with `@name@` placeholders
 * @throws {Error} for a missing or shell-unsafe value
 */
export function installScript(
  template: string,
  manifest: AgentManifest,
  endpoint: InstallEndpoint,
): string {
  const { version, nodeMin, archive, executables } = manifest;
  const values: Readonly<Record<string, string>> = {
    version,
    nodeMin,
    permissions: HOST_PERMISSION_NAMES.join(' '),
    scheme: endpoint.isEncrypted ? 'https' : 'http',
    pin: endpoint.spkiPin ?? '',
    archive: archive.name,
    archiveSum: archive.sha256,
    archiveKb: String(kilobytes(archive)),
    executables: executables
      .map((one) => `${one.platform} ${one.name} ${one.sha256} ${kilobytes(one)}`)
      .join('\n'),
  };
  return template.replace(/'@(\w+)@'/g, (_, name: string) => `'${plain(values[name], name)}'`);
}

/** Disk space for the archive and its contents, each rounded up to whole blocks. */
function kilobytes({ sizeBytes, unpackedBytes }: Download): number {
  return Math.ceil(((sizeBytes + unpackedBytes) * 1.1) / 1_024) + 1_024;
}

function plain(value: string | undefined, name: string): string {
  if (value !== undefined && /^[\w.+/= \n-]*$/.test(value)) return value;
  throw new Error(`install.sh: @${name}@ is missing or cannot be quoted safely`);
}
