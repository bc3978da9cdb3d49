/**
 * Whether an error means not found, including a malformed ID. Checks the code because the server
 * throws a class from its own copy of the module.
 */
export function isMissing(error: unknown): boolean {
  if (!(error instanceof Error && 'code' in error)) return false;
  return error.code === 'NOT_FOUND' || error.code === 'BAD_REQUEST';
}
