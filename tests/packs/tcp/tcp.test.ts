import { describe, expect, test } from 'vitest';
import { flatten } from '@/agent/collectors/flatten';
import { createSystemHost } from '@/agent/collectors/system-host';
import { systemClock } from '@/common/node/system-clock';
import tcp, { readTcpTargets } from '@/packs/tcp/collectors/tcp';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';
import { smallServer } from '../../support/small-server';

const machine = createSystemHost(systemClock);

async function probe(...targets: string[]) {
  const outcome = await collectWith(packParameters('tcp', { targets }), tcp, machine);
  if (outcome.kind !== 'data') throw new Error(outcome.reason);
  flatten('tcp', tcp.shape, outcome.data);
  return outcome.data;
}

describe('tcp', () => {
  test('reports the connect time and sends nothing', async () => {
    const received: string[] = [];
    await using server = await smallServer((socket) =>
      socket.on('data', (data) => received.push(String(data))),
    );
    expect(await probe(`localhost:${server.port} name=here`)).toMatchObject({
      targets: { here: { up: 1, address: '127.0.0.1', connect_ms: expect.any(Number) } },
      ...{ down: [], slow: [] },
    });
    expect(received).toEqual([]);
  });

  test('waits for a greeting split into chunks', async () => {
    await using server = await smallServer((socket) => {
      socket.write('SSH-');
      setTimeout(() => socket.write('2.0-OpenSSH_9.2\r\n'), 20);
    });
    expect(await probe(`127.0.0.1:${server.port} contains=SSH-2.0`)).toMatchObject({ down: [] });
  });

  test.each([
    ['hangs up', (end: () => void) => end(), '', /does not contain "220"\)$/],
    ['says nothing', () => undefined, ' timeout=200ms', /timed out\)$/],
  ])('a target that %s when a greeting is expected is down', async (_, serve, option, reason) => {
    await using server = await smallServer((socket) => serve(() => socket.end('500 no\r\n')));
    const result = await probe(`127.0.0.1:${server.port} contains=220 name=mail${option}`);
    expect(result).toMatchObject({ down: [expect.stringMatching(reason)] });
  });

  test('stops reading an endless greeting', async () => {
    await using server = await smallServer((socket) => {
      const more = () => {
        while (socket.write('x'.repeat(16_384)));
      };
      socket.on('drain', more);
      more();
    });
    const result = await probe(`127.0.0.1:${server.port} contains=220 name=mail`);
    expect(result).toMatchObject({ down: [expect.stringContaining('does not contain "220"')] });
  });

  test('a closed port or unknown host is down with a reason', async () => {
    expect(await probe('127.0.0.1:1 name=a', 'no-such-host.invalid:1 name=b')).toMatchObject({
      down: [
        'a (cannot connect to 127.0.0.1:1: connection refused)',
        expect.stringMatching(/^b \(cannot connect to no-such-host\.invalid:1: /),
      ],
    });
  });

  test('sends nothing without a target', async () => {
    const outcome = await collectWith(packParameters('tcp'), tcp, hostWith({}));
    expect(outcome).toMatchObject({ kind: 'not-eligible' });
  });

  test('a target without a port is refused', () => {
    expect(() => readTcpTargets(['db.example'], 0)).toThrow(
      'The parameter tcp.targets, target 1 (db.example): expected a host and port, such as db.example:5432.',
    );
  });
});
