const NAME = /^[a-z0-9][a-z0-9-]{0,63}$/;

/** Why a text is no name of a dashboard's file; undefined where it is one. Pages need no schema for it. */
export function dashboardNameError(name: string): string | undefined {
  // One page beside them is called so.
  if (name === 'explore') return 'The name “explore” is reserved.';
  if (NAME.test(name)) return undefined;
  return 'Expected up to 64 lowercase letters, digits and hyphens, such as shop-front.';
}
