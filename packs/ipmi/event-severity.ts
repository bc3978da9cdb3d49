export type SensorState = 'ok' | 'warning' | 'critical';

/** Events whose meaning depends on the sensor type; see table 42-3 of the IPMI specification. */
const BY_TYPE: readonly { event: RegExp; warning: number[]; critical: number[] }[] = [
  {
    event: /^State Asserted$/,
    // Temperature, voltage, fan, power supply, power unit, memory resize, firmware, system event.
    warning: [0x01, 0x02, 0x04, 0x08, 0x09, 0x0e, 0x0f, 0x12],
    // Physical security, processor, memory, board, boot error, OS stop, platform alert.
    critical: [0x05, 0x07, 0x0c, 0x15, 0x1e, 0x20, 0x24],
  },
  // Fan.
  {
    event: /^Transition to (?:In Test|Power Off|Off Line|Off Duty|Power Save)$/,
    warning: [0x04],
    critical: [],
  },
  // Watchdog.
  { event: /^Power cycle$/, warning: [], critical: [0x23] },
];

/** The first match decides. */
const BY_TEXT: readonly (readonly [SensorState, RegExp])[] = [
  ['ok', /Deasserted|Not Exceeded|context lost/i],
  ['critical', /logging disabled|unavailable|Transition to Degraded/i],
  ['warning', /Degraded|Non-critical|\bCorrectable|Throttl|Log almost full|Software NMI/i],
  [
    'warning',
    /^(?:Low|Monitor|Power Supply Inactive|Timer (?:expired|interrupt)|Slot is Disabled)$/i,
  ],
  ['warning', /^(?:240VA|Interlock|FRU (?:Latch|Service)|Timeout waiting|Installation aborted)/i],
  [
    'critical',
    /Fail|\bFault\b|Error|[IPS]ERR\b|Lost|Uncorrectable|Critical|(?:Non-|Un)recoverable/i,
  ],
  [
    'critical',
    /Thermal Trip|Non-Redundant|Exceeded|out-of-range|Rebuild Aborted|Memory Device Disabled/i,
  ],
  ['critical', /\bNMI\b|\bHang\b|Bus Timeout|Performance Lags|off-line|Log full|incompatibility/i],
  [
    'critical',
    /Intrusion|violation|Unauthorized|unplugged|bootable|not found|^Invalid (?:boot|or)/i,
  ],
  [
    'critical',
    /^(?:Disabled|Parity|Hard reset|Power down|Inactive|Terminator presence detected)$/i,
  ],
];

export function needsType(event: string): boolean {
  return BY_TYPE.some((rule) => rule.event.test(event));
}

/** Rates an event, as ipmitool names it, by the default severities of FreeIPMI. */
export function severityOf(event: string, type: number | undefined): SensorState {
  const rule = BY_TYPE.find((one) => one.event.test(event));
  if (rule === undefined) return BY_TEXT.find(([, pattern]) => pattern.test(event))?.[0] ?? 'ok';
  if (type === undefined || rule.warning.includes(type)) return 'warning';
  return rule.critical.includes(type) ? 'critical' : 'ok';
}
