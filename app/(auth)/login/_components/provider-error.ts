const WORDS: Readonly<Record<string, string>> = {
  signup_disabled: 'No account exists for that email address. Ask an admin for an invitation.',
  account_not_linked:
    'Your identity provider has not verified your email address. Sign in with your password, then link the provider under Settings → Account.',
  unable_to_link_account: 'Your identity provider did not re-authenticate you.',
  unable_to_update_account: 'Your identity provider did not re-authenticate you.',
  email_not_found: 'Your identity provider did not return an email address.',
  ACCOUNT_DISABLED: 'This account is disabled. An admin can enable it again.',
  ACCOUNT_EXPIRED: 'This account has expired. An admin can extend it.',
  access_denied: 'Single sign-on was denied or cancelled.',
  state_mismatch: 'The sign-in did not start from this page. Try again here.',
};

/** Maps the SSO error code in the URL to a message. */
export function providerError(word: string): string {
  const known = Object.hasOwn(WORDS, word) ? WORDS[word] : undefined;
  return known ?? 'Single sign-on failed. See the server log for details.';
}
