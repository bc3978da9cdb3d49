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

test('--agent overrides OPSBRO_AGENT, and both reject an unknown mode', () => {
  vi.stubEnv('OPSBRO_AGENT', '');
  expect(launchOptions([]).agent).toBe('on');
  vi.stubEnv('OPSBRO_AGENT', 'false');
  expect(() => launchOptions([])).toThrow('OPSBRO_AGENT: expected on, off or existing');
  expect(launchOptions(['--agent', 'off']).agent).toBe('off');
});
