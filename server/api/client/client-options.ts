export interface ClientOptions {
  /** Server URL, such as `https://ops.example.org:7788`. Plain HTTP works only on loopback. */
  readonly url: string;
  /** An API token, `opsk_…`. Keep it in a file or in the environment, not in the script. */
  readonly token: string;
  /**
   * For a self-signed server: the base64 SHA-256 of its public key, with or without `sha256//`,
   * from Settings → Enrolment. No other key is trusted.
   */
  readonly pin?: string | undefined;
  /** Alternatively, a PEM file of trusted CA certificates. */
  readonly caFile?: string;
}

export interface CallOptions {
  /** Aborts the call. */
  readonly signal?: AbortSignal;
}
