import { expect, test } from 'vitest';
import { parameterValueOf } from '@/common/packs/edits/parameter-value';
import dns from '@/packs/dns/collectors/dns';
import http from '@/packs/http/collectors/http';
import tcp from '@/packs/tcp/collectors/tcp';
import tls from '@/packs/tls/collectors/tls';
import { packParameters, shippedPack } from '../support/pack-parameters';
import { collectWith, hostWith } from '../support/recorded-host';

test.each([
  ['follow', tls],
  ['follow', tcp],
  ['follow', dns],
  ['trust', http],
])(
  'a foreign option %s is rejected both when set and when probed (%#)',
  async (option, collector) => {
    const line = `localhost ${option}=1`;
    const definition = shippedPack(collector.name).parameters.find(
      ({ name }) => name === 'targets',
    )?.definition;
    const problem = `unknown option ${option}=; available: ${definition?.options?.join('=, ')}=`;
    expect(() => definition && parameterValueOf('targets', line, definition)).toThrow(problem);
    const outcome = await collectWith(
      packParameters(collector.name, { targets: [line] }),
      collector,
      hostWith({}),
    );
    expect(outcome).toMatchObject({ data: { down: [`target 1 (invalid: ${problem})`] } });
  },
);
