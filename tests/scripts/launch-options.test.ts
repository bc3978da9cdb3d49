import { afterEach, expect, test, vi } from 'vitest';
import { launchOptions } from '../../scripts/lib/launch-options.mjs';

afterEach(() => vi.unstubAllEnvs());

test('--name overrides OPSBRO_NAME, which overrides the hostname', () => {
  vi.stubEnv('OPSBRO_NAME', '');
  expect(launchOptions([]).name).toBe('');
  vi.stubEnv('OPSBRO_NAME', 'front door');
  expect(launchOptions([]).name).toBe('front door');
  expect(launchOptions(['--name', 'back door']).name).toBe('back door');
});

test('--demo accepts 2 to 100 agents and is off by default', () => {
  expect(launchOptions([]).demo).toBe(0);
  expect(launchOptions(['--demo', '25']).demo).toBe(25);
  for (const wrong of ['1', '101', 'many', '-3', '2.5', '']) {
    expect(() => launchOptions([`--demo=${wrong}`])).toThrow('from 2 to 100');
  }
});

test('--demo without a number uses neither the usual data directory nor a local agent', () => {
  vi.stubEnv('OPSBRO_DATA', '/srv/opsbro');
  const isolated = { demo: 4, isIsolatedDemo: true, data: '', agent: 'off' };
  expect(launchOptions(['--demo'])).toMatchObject(isolated);
  expect(launchOptions(['--demo', '-p', '80'])).toMatchObject({ ...isolated, port: '80' });
  expect(launchOptions(['--demo', '--data', '/srv/demo']).data).toBe('/srv/demo');
  expect(launchOptions(['--demo', '--agent', 'on']).agent).toBe('on');
  expect(launchOptions(['--demo', '4'])).toMatchObject({ data: '/srv/opsbro', agent: 'on' });
  expect(() => launchOptions(['--demo', '-3'])).toThrow('--demo');
});

test('--agent overrides OPSBRO_AGENT, and both reject an unknown mode', () => {
  vi.stubEnv('OPSBRO_AGENT', '');
  expect(launchOptions([]).agent).toBe('on');
  vi.stubEnv('OPSBRO_AGENT', 'false');
  expect(() => launchOptions([])).toThrow('OPSBRO_AGENT: expected on, off or existing');
  expect(launchOptions(['--agent', 'off']).agent).toBe('off');
});
