/**
 * Whether a key's comment names an account's user, as in `ada@laptop` or `ada.byron@example.org`.
 * An account may also hold the keys of colleagues, so its other keys are not assumed to be theirs.
 */
export function namesAccount(comment: string, account: string): boolean {
  const [user = ''] = comment.toLowerCase().split('@');
  return [user, ...user.split(/[\s.]+/)].includes(account.toLowerCase());
}
