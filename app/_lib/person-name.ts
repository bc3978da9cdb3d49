const LENGTH_MAX = 64;

/** @returns the validation error, if any */
export function personNameError(name: string): string | undefined {
  const { length } = name.trim();
  if (length === 0) return 'Enter your name.';
  return length > LENGTH_MAX ? `At most ${LENGTH_MAX} characters.` : undefined;
}
