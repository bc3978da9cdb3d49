import { formatBytes, formatPlural } from '@/common/base/format';

/** A detail that identifies a host. */
export interface MachineFact {
  readonly name: string;
  readonly value: string;
  /** Whether another host with the same identity reports a different value. */
  readonly differs?: boolean;
}

interface ReportedHost {
  readonly nodeId: string;
  readonly hostname: string;
  readonly address: string;
  readonly machineId: string;
  readonly bootId: string;
  /** Reported at enrolment; see `EnrolmentFacts`. */
  readonly facts: Readonly<Record<string, unknown>>;
}

const NOT_REPORTED = 'not reported';

export function factsOf(machine: ReportedHost): MachineFact[] {
  const { nodeId, hostname, address, machineId, bootId, facts } = machine;
  const lines = [
    { name: 'Host name', value: hostname },
    { name: 'Source address', value: address },
    { name: 'Node ID', value: nodeId },
    { name: 'Machine ID', value: machineId },
    { name: 'Boot ID', value: bootId },
    { name: 'System', value: textOf(facts.os) },
    { name: 'Kernel', value: joined(' · ', facts.kernel, facts.architecture) },
    { name: 'Hardware', value: textOf(facts.hardware) },
    { name: 'Local addresses', value: textOf(facts.addresses) },
    { name: 'MAC address', value: textOf(facts.mac) },
    { name: 'Resources', value: sizeOf(facts) },
  ];
  return lines.map(({ name, value }) => ({ name, value: value || NOT_REPORTED }));
}

function sizeOf({ cpuCount, memoryBytes }: ReportedHost['facts']): string {
  const processors = typeof cpuCount === 'number' ? formatPlural(cpuCount, 'CPU') : '';
  const memory = typeof memoryBytes === 'number' ? formatBytes(memoryBytes) : '';
  return joined(', ', processors, memory);
}

function joined(separator: string, ...values: readonly unknown[]): string {
  return values.map(textOf).filter(Boolean).join(separator);
}

/** The column is JSON. Only strings and string lists are shown. */
function textOf(value: unknown): string {
  if (Array.isArray(value)) return joined(', ', ...value);
  return typeof value === 'string' ? value : '';
}

/** One of several hosts with a duplicate identity. */
interface DuplicateHost {
  readonly hostname: string;
  readonly address: string;
  readonly machineId: string;
  readonly bootId: string;
}

/** A duplicate host's facts, marking those that differ from the others. */
export function duplicateFacts(
  duplicate: DuplicateHost,
  all: readonly DuplicateHost[],
): MachineFact[] {
  const compared: readonly (readonly [string, keyof DuplicateHost])[] = [
    ['Host name', 'hostname'],
    ['Source address', 'address'],
    ['Machine ID', 'machineId'],
    ['Boot ID', 'bootId'],
  ];
  return compared.map(([name, key]) => ({
    name,
    value: duplicate[key] || NOT_REPORTED,
    differs: all.some((other) => other[key] !== duplicate[key]),
  }));
}

/** Whether the hosts report identical details. */
export function areSame(all: readonly DuplicateHost[]): boolean {
  return all.every((duplicate) =>
    duplicateFacts(duplicate, all).every(({ differs }) => differs !== true),
  );
}
