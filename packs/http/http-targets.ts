import type { CollectContext } from '@/agent/collectors/define-collector';
import type { HttpProbe } from '@/agent/collectors/probe/http-probe';
import { prepareHttp } from '@/agent/collectors/probe/prepare-probe';
import { readProbeTargets, type TimedTarget } from '@/agent/collectors/probe/read-probe-targets';
import { isUrl } from '@/common/base/parse-url';
import { withEncodedSecrets } from '@/common/monitoring/body-secrets';
import { type ProbeSecrets, secretNamesOf } from '@/common/monitoring/probe-secrets';

/** @throws {Error} naming the target and what was expected */
export function readHttpTargets(
  texts: readonly string[],
  slowMs: number,
  { host, parameters }: Pick<CollectContext, 'host' | 'parameters'>,
): (TimedTarget & HttpProbe)[] {
  return readProbeTargets(texts, {
    type: 'http',
    options: [
      'expect',
      'contains',
      'timeout',
      'slow',
      'follow',
      'verify',
      'ca',
      'servername',
      'method',
      'header',
      'body',
      'encode_secrets',
      'json',
      'user',
      'password',
      'bearer',
      'proxy',
      'proxy_user',
      'proxy_password',
    ],
    slowMs,
    nameOf: nameOfUrl,
    defaults: { follow: false, encode_secrets: false },
    prepare(written) {
      const given = pickSecrets(secretNamesOf(written), () => parameters.text('secrets'));
      const { definition, secrets } = withEncodedSecrets(written, given);
      return prepareHttp(definition, secrets, host);
    },
  });
}

/** @param read returns one `NAME=value` per line, and throws if the secrets are withheld */
function pickSecrets(names: readonly string[], read: () => string): ProbeSecrets {
  return Object.fromEntries(
    names.map((name) => {
      const line = read()
        .split(/\r\n?|\n/)
        .find((each) => each.startsWith(`${name}=`));
      if (line === undefined)
        throw new Error(`${name} is not defined in the http.secrets parameter`);
      return [name, line.slice(name.length + 1)];
    }),
  );
}

/** Omits the query, which may contain secrets, because all users can see names. */
function nameOfUrl(target: string): string {
  if (!isUrl(target)) return target;
  const { host, pathname } = new URL(target);
  return pathname === '/' ? host : `${host}${pathname}`;
}
