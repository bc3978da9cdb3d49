/** Next looks for a configuration that is ready made in one place only. */
export function giveNextItsConfiguration(json: string): void {
  process.env.__NEXT_PRIVATE_STANDALONE_CONFIG = json;
}
