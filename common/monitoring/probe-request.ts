import { withEncodedSecrets } from './body-secrets';
import { parseJsonAssertion } from './json-assertion';
import type { MonitorProbe } from './probe';
import {
  PROBE_SCHEMAS,
  type ProbeDefinition,
  type ProbeOfType,
  probeDefinition,
  REDIRECTS_MAX,
  SHORT_PROBE_MS_MAX,
} from './probe-definition';
import { splitRecords } from './probe-expectations';
import { durationMs, HOST_FORM, splitAddress } from './probe-fields';
import type { ProbeSecrets } from './probe-secrets';
import { PROBE_TYPES, type ProbeCapability } from './probe-types';

/** The request for a monitor's probe: in the form of version 0.1.0 if that can express it. */
export function probeOf(monitor: ProbeDefinition, secrets: ProbeSecrets = {}): MonitorProbe {
  const basic =
    monitor.slow === undefined && !isExtended(monitor) ? basicProbe(monitor) : undefined;
  if (basic !== undefined) return basic;
  const fields = Object.entries(monitor).filter(
    ([key, value]) =>
      key in PROBE_SCHEMAS[monitor.type].shape &&
      // Older agents reject the key, even if it is empty.
      !(monitor.type === 'http' && key === 'servername' && value === ''),
  );
  const definition = Object.fromEntries(fields) as ProbeDefinition;
  return {
    type: 'definition',
    ...(definition.type === 'http'
      ? withEncodedSecrets(definition, secrets)
      : { definition, secrets }),
  };
}

/** What an agent must support to run the probe. */
export function capabilityFor(
  probe: MonitorProbe,
): ProbeCapability | 'monitors' | 'extended-probes' {
  if (probe.type !== 'definition') return 'monitors';
  const { definition } = probe;
  return isExtended(definition) ? 'extended-probes' : PROBE_TYPES[definition.type].capability;
}

function isExtended(definition: ProbeDefinition): boolean {
  const { timeout, slow = timeout } = definition;
  if (Math.max(durationMs(timeout), durationMs(slow)) > SHORT_PROBE_MS_MAX) return true;
  return (
    definition.type === 'http' &&
    (Boolean(definition.servername) ||
      definition.json.some((text) => parseJsonAssertion(text).query !== undefined))
  );
}

function basicProbe(definition: ProbeDefinition): MonitorProbe | undefined {
  const { type, target } = definition;
  const timeoutMs = durationMs(definition.timeout);
  switch (type) {
    case 'http':
      return basicHttp(definition, timeoutMs);
    case 'tcp': {
      const address = definition.contains === '' ? splitAddress(target) : undefined;
      return address && { type, timeoutMs, ...address };
    }
    case 'dns': {
      const { record, server, expect } = definition;
      if (record === 'CAA' || expect.length > 300 || !HOST_FORM.test(target)) return undefined;
      return { type, timeoutMs, name: target, record, server, expected: splitRecords(expect) };
    }
    case 'ping':
      return { type, timeoutMs, host: target };
    default:
      return undefined;
  }
}

function basicHttp(definition: ProbeOfType<'http'>, timeoutMs: number): MonitorProbe | undefined {
  const {
    type,
    target: url,
    expect: statuses,
    contains,
    follow,
    verify,
    certificate_days: certificateDays,
  } = definition;
  const newer = ['headers', 'body', 'user', 'password', 'bearer', 'proxy', 'json', 'ca'] as const;
  const isBasic =
    newer.every((key) => definition[key].length === 0) &&
    ['', 'GET'].includes(definition.method) &&
    definition.max_redirects === REDIRECTS_MAX &&
    url.length <= 2_048 &&
    contains.length <= 200;
  return isBasic
    ? { type, timeoutMs, url, statuses, contains, follow, verify, certificateDays }
    : undefined;
}

/** The inverse of `probeOf`. */
export function definitionOfProbe(probe: MonitorProbe): ProbeDefinition {
  if (probe.type === 'definition') return probe.definition;
  const parse = (target: string, fields: object = {}): ProbeDefinition =>
    probeDefinition.parse({
      type: probe.type,
      timeout: `${Math.ceil(probe.timeoutMs)}ms`,
      target,
      ...fields,
    });
  switch (probe.type) {
    case 'http': {
      const { statuses: expect, contains, follow, verify, certificateDays } = probe;
      return parse(probe.url, {
        expect,
        contains,
        follow,
        verify,
        certificate_days: certificateDays,
      });
    }
    case 'tcp':
      return parse(`${probe.host.includes(':') ? `[${probe.host}]` : probe.host}:${probe.port}`);
    case 'dns':
      return parse(probe.name, {
        record: probe.record,
        server: probe.server,
        expect: probe.expected.join(','),
      });
    case 'ping':
      return parse(probe.host);
  }
}
