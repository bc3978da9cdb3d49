import { genericOAuth } from 'better-auth/plugins';
import { z } from 'zod';
import { requestUrl } from '@/common/node/http-client';
import { OIDC_PROVIDER } from './auth-paths';

/** An OpenID Connect provider. */
export interface OidcConfig {
  /** The base URL for discovery, such as `https://id.example.org/realms/ops`. */
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string;
  /** The label of the sign-in button. */
  readonly name: string;
  /**
   * Requires fresh authentication, proven by `auth_time`. Without it, the provider's browser
   * session is trusted.
   */
  readonly askAgain: boolean;
}

export interface OidcFlow {
  /** How the client secret is sent to the token endpoint. */
  readonly authentication: 'basic' | 'post';
  /** The address of the user who recently authenticated in the browser of the current request. */
  signedInEmail(): string | undefined;
}

const DISCOVERY_TIMEOUT_MS = 10_000;

const discovery = z.object({
  token_endpoint_auth_methods_supported: z.array(z.string()).default([]),
});

function discoveryUrl(issuer: string): string {
  return `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
}

/**
 * Selects a client authentication method that the provider offers. The standard's default is Basic.
 * @returns undefined if the discovery document cannot be read
 */
export async function discoverAuthentication({
  issuer,
}: OidcConfig): Promise<OidcFlow['authentication'] | undefined> {
  try {
    const response = await requestUrl(discoveryUrl(issuer), {
      timeoutMs: DISCOVERY_TIMEOUT_MS,
      followsRedirects: true,
    });
    if (!response.ok) return undefined;
    const methods = discovery.parse(
      JSON.parse(response.text),
    ).token_endpoint_auth_methods_supported;
    return methods.includes('client_secret_post') ? 'post' : 'basic';
  } catch {
    return undefined;
  }
}

const isTrue = (claim: unknown): boolean => [true, 'true', 1, '1'].includes(claim as string);

/**
 * An identity is linked to an account only if the provider verified its address (`xms_edov` in
 * Microsoft Entra), or if the account's owner is signed in and therefore confirms the link.
 */
function identityOf(claims: Readonly<Record<string, unknown>>, signedInEmail: string | undefined) {
  const { email, preferred_username: username, email_verified, xms_edov } = claims;
  // Entra omits the address of a user without a mailbox. A user name is never verified.
  const address = [email, username].find((claim) => typeof claim === 'string' && claim !== '');
  if (typeof address !== 'string') return {};
  const isVerified = address === email && (isTrue(email_verified) || isTrue(xms_edov));
  const isConfirmed = address.toLowerCase() === signedInEmail?.toLowerCase();
  return { email: address, emailVerified: isVerified || isConfirmed };
}

/**
 * The authorisation code flow with PKCE, state and nonce. The ID token's signature, issuer and
 * audience are checked against the discovery document. It never creates an account.
 */
export function oidcPlugin(
  { issuer, clientId, clientSecret, name, askAgain }: OidcConfig,
  { authentication, signedInEmail }: OidcFlow,
) {
  return genericOAuth({
    config: [
      {
        providerId: OIDC_PROVIDER,
        name,
        discoveryUrl: discoveryUrl(issuer),
        clientId,
        clientSecret,
        authentication,
        scopes: ['openid', 'email', 'profile'],
        pkce: true,
        ...(askAgain && { prompt: 'login' as const, authorizationUrlParams: { max_age: '0' } }),
        requireIdTokenVerification: true,
        mapProfileToUser: (claims) => identityOf(claims, signedInEmail()),
        disableSignUp: true,
        disableImplicitSignUp: true,
        overrideUserInfo: false,
      },
    ],
  });
}
