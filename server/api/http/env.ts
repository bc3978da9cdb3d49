/** The only way to pass Next a prebuilt configuration. */
export function setNextConfig(json: string): void {
  process.env.__NEXT_PRIVATE_STANDALONE_CONFIG = json;
}
