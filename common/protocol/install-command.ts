/** The source from which a new host downloads the agent. */
export interface InstallSource {
  /** `https://host:port`; plain `http` only for loopback. */
  readonly origin: string;
  /** Base64 SHA-256 of the certificate's public key, if no public CA signed it. */
  readonly spkiPin: string | null;
  readonly joinString: string;
}

/**
 * The command to paste on a new host. The join string never appears in arguments or URLs. Nothing
 * runs before the last line, so a truncated download has no effect.
 */
export function installCommand({ origin, spkiPin, joinString }: InstallSource): string {
  const flags = spkiPin === null ? '-fsS' : `-fsSk --pinnedpubkey 'sha256//${spkiPin}'`;
  return `(curl ${flags} '${origin}/install.sh' && echo "opsbro_join '${joinString}'") | sudo sh`;
}
