import type { DeviceRow } from '@/common/monitoring/devices/device';
import type {
  AUTH_PROTOCOLS,
  PRIVACY_PROTOCOLS,
  SnmpCredentials,
} from '@/common/monitoring/devices/snmp-target';

export interface DeviceForm {
  readonly address: string;
  readonly name: string;
  /** False keeps the stored credentials. */
  readonly hasCredentials: boolean;
  readonly version: SnmpCredentials['version'];
  readonly community: string;
  readonly user: string;
  readonly authProtocol: (typeof AUTH_PROTOCOLS)[number];
  readonly authPassword: string;
  readonly privacyProtocol: (typeof PRIVACY_PROTOCOLS)[number] | 'none';
  readonly privacyPassword: string;
  readonly context: string;
  readonly intervalSeconds: string;
  /** Comma-separated names. */
  readonly nodes: string;
  readonly group: string;
}

export function deviceForm(device: DeviceRow | undefined): DeviceForm {
  return {
    name: '',
    community: '',
    user: '',
    authPassword: '',
    privacyPassword: '',
    context: '',
    address: device?.address ?? '',
    hasCredentials: device === undefined,
    version: device?.version ?? '2c',
    authProtocol: 'sha',
    privacyProtocol: 'aes',
    intervalSeconds: String(device?.intervalSeconds ?? 60),
    nodes: device?.nodes.join(', ') ?? '',
    group: device?.group ?? '',
  };
}

/** The input of `devices.test`. */
export function deviceInput(form: DeviceForm, nodeId: string | undefined) {
  return {
    nodeId,
    address: form.address,
    intervalSeconds: Number(form.intervalSeconds) || 0,
    nodes: form.nodes.split(',').flatMap((name) => name.trim() || []),
    group: form.group.trim(),
    credentials: form.hasCredentials ? credentialsOf(form) : undefined,
  };
}

function credentialsOf(form: DeviceForm) {
  const { version, community, user, authProtocol, authPassword, context } = form;
  if (version !== '3') return { version, community };
  const { privacyProtocol, privacyPassword } = form;
  const privacy = privacyProtocol === 'none' ? {} : { privacyProtocol, privacyPassword };
  return { version, user: user.trim(), authProtocol, authPassword, context, ...privacy };
}
