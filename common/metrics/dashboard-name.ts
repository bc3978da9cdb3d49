const NAME = /^[a-z0-9][a-z0-9-]{0,63}$/;

/** Validates a dashboard file name without loading a schema. Returns undefined if valid. */
export function dashboardNameError(name: string): string | undefined {
  // Conflicts with a sibling route.
  if (name === 'explore') return 'The name “explore” is reserved.';
  if (NAME.test(name)) return undefined;
  return 'Expected up to 64 lowercase letters, digits and hyphens, such as shop-front.';
}
