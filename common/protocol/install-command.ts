import { HOST_PERMISSION_NAMES, type HostPermission } from '../fleet/host-permissions';

/** The source from which a new host downloads the agent. */
export interface InstallSource {
  /** `https://host:port`; plain `http` only for loopback. */
  readonly origin: string;
  /** Base64 SHA-256 of the certificate's public key, if no public CA signed it. */
  readonly spkiPin: string | null;
  readonly joinString: string;
  readonly allow?: readonly HostPermission[];
  readonly connectDns?: boolean | undefined;
}

/**
 * The command to paste on a new host. The join string never appears in arguments or URLs. Nothing
 * runs before the last line, so a truncated download has no effect. Stock Debian has wget, but
 * neither curl nor sudo.
 */
export function installCommand(source: InstallSource): string {
  const { origin, spkiPin, joinString, allow = [], connectDns } = source;
  const pin = spkiPin === null ? '' : ` --pinnedpubkey 'sha256//${spkiPin}'`;
  // Both programs verify the pin even if they do not verify the certificate.
  const curl = `curl -fsS${pin && 'k'} "$@"`;
  const wget = `wget -nv -O-${pin && ' --check-certificate=quiet'} "$@"`;
  const download = `set --${pin} '${origin}/install.sh'; if command -v curl >/dev/null; then ${curl}; else ${wget}; fi`;
  const flags = HOST_PERMISSION_NAMES.filter((name) => allow.includes(name)).map(
    (name) => ` --allow-${name}`,
  );
  if (connectDns) flags.push(' --connect-dns');
  const call = `opsbro_join '${joinString}'${flags.join('')}`;
  return `(${download} && echo "${call}" || echo exit 1) | $(command -v sudo >/dev/null && echo sudo) sh`;
}
