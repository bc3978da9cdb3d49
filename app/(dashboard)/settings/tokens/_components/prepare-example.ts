import { type CallTarget, clientText, curlText } from '@/app/_lib/call-text';

/** Example call per scope. Tokens with none of these scopes use an identity lookup. */
const PROBES: readonly { readonly scope: string; readonly path: string }[] = [
  { scope: 'nodes:read', path: 'nodes.overview' },
  { scope: 'health:read', path: 'health.server' },
];

function probeFor(scopes: readonly string[]) {
  const fits = ({ scope }: { scope: string }) =>
    scopes.includes(scope) || scopes.includes('*:read');
  return { path: PROBES.find(fits)?.path ?? 'auth.me', type: 'query' } as const;
}

export function curlExample(target: CallTarget, scopes: readonly string[]): string {
  const call = curlText(target, probeFor(scopes));
  return `read -rs OPSBRO_TOKEN && export OPSBRO_TOKEN   # paste it\n${call}`;
}

export function clientExample(target: CallTarget, scopes: readonly string[]): string {
  return clientText(target, probeFor(scopes));
}

export function loginExample({ origin, pin }: CallTarget): string {
  return `opsbro login '${origin}'${pin === null ? '' : ` --pin '${pin}'`}`;
}
