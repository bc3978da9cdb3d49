/**
 * Validates a post-login redirect. Anything that could leave the site (`//host`, `/\host`, a
 * scheme) becomes the home page.
 */
export function localPath(wanted: string | null | undefined): string {
  if (typeof wanted !== 'string' || !/^\/(?![/\\])[\w\-./~%?&=:,+@*]*$/.test(wanted)) return '/';
  return /^\/(login|setup|api)(\/|\?|$)/.test(wanted) ? '/' : wanted;
}

/** Login URL that returns to `path`. */
export function loginPath(path: string): string {
  const next = localPath(path);
  return next === '/' ? '/login' : `/login?next=${encodeURIComponent(next)}`;
}
