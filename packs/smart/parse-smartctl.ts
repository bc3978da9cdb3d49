import { z } from 'zod';

const scanSchema = z.object({
  smartctl: z.object({}),
  devices: z.array(z.object({ name: z.string(), type: z.string() })).default([]),
});

const reportSchema = z
  .object({
    smartctl: z.object({ messages: z.array(z.object({ string: z.string() })).default([]) }),
    model_name: z.string(),
    scsi_model_name: z.string(),
    scsi_vendor: z.string(),
    serial_number: z.string(),
    smart_support: z.object({ available: z.boolean() }),
    smart_status: z.object({ passed: z.boolean() }),
    temperature: z.object({ current: z.number().optional() }),
    ata_smart_attributes: z.object({
      table: z
        .array(
          z.object({ id: z.number(), name: z.string(), raw: z.object({ string: z.string() }) }),
        )
        .default([]),
    }),
    nvme_smart_health_information_log: z.object({
      percentage_used: z.number(),
      media_errors: z.number(),
    }),
    scsi_grown_defect_list: z.number(),
    scsi_percentage_used_endurance_indicator: z.number(),
    scsi_error_counter_log: z.record(
      z.string(),
      z.object({ total_uncorrected_errors: z.number() }),
    ),
  })
  .partial();

export interface Disk {
  readonly name: string;
  readonly isFailing: boolean;
  readonly failedSelfTest: boolean;
  readonly values: ReturnType<typeof valuesOf>;
}

/** Bits of the exit code, see smartctl(8). */
const PREFAIL_THRESHOLD = 1 << 4;
const SELF_TEST_ERRORS = 1 << 7;

export function parseScan(text: string) {
  return parseJson(scanSchema, text).devices.map(({ name: path, type }) => ({
    path,
    // Disks behind a RAID controller share a path and differ in type, such as "megaraid,3".
    name: path.replace('/dev/', '') + (type.includes(',') ? `:${type}` : ''),
    // The scan does not open devices, so it also reports SATA disks as SCSI.
    type: type === 'scsi' ? 'auto' : type,
  }));
}

/** @throws {Error} if the report has no health status although the disk may support SMART */
export function parseDisk(
  name: string,
  text: string,
  exitCode: number,
): Disk | 'standby' | 'unsupported' {
  const report = parseJson(reportSchema, text);
  if (report.smart_status !== undefined) {
    return {
      name,
      isFailing: !report.smart_status.passed || (exitCode & PREFAIL_THRESHOLD) !== 0,
      failedSelfTest: (exitCode & SELF_TEST_ERRORS) !== 0,
      values: valuesOf(report),
    };
  }
  const message = report.smartctl?.messages.map(({ string }) => string).join(' ') ?? '';
  if (/Device is in (?:STANDBY|SLEEP)/.test(message)) return 'standby';
  // If ATA commands are denied, a SATA disk can look like a SCSI disk without SMART.
  const lacksSmart = report.smart_support?.available === false && report.scsi_vendor !== 'ATA';
  if (lacksSmart || /Unknown USB bridge/.test(message)) return 'unsupported';
  throw new Error(
    message.slice(0, 200) || 'no health status; enable SMART or add the disk to disks_ignored',
  );
}

function valuesOf(report: z.infer<typeof reportSchema>) {
  // Some vendors reuse the IDs for other counters, and pack several numbers into the raw value.
  const attribute = (id: number, name: RegExp) => {
    const row = report.ata_smart_attributes?.table.find(
      (row) => row.id === id && name.test(row.name),
    );
    return row && Number.parseInt(row.raw.string, 10);
  };
  const { nvme_smart_health_information_log: nvme, scsi_error_counter_log: scsi } = report;
  const scsiErrors =
    scsi && Object.values(scsi).reduce((sum, log) => sum + log.total_uncorrected_errors, 0);
  return {
    model: report.model_name ?? report.scsi_model_name,
    serial: report.serial_number,
    temperature: report.temperature?.current,
    reallocated_sectors: attribute(5, /Realloc|Retired|Bad/) ?? report.scsi_grown_defect_list,
    pending_sectors: attribute(197, /Pending_Sector/),
    media_errors: attribute(198, /Unc/i) ?? nvme?.media_errors ?? scsiErrors,
    wear_percent: nvme?.percentage_used ?? report.scsi_percentage_used_endurance_indicator,
  };
}

function parseJson<Value>(schema: z.ZodType<Value>, text: string): Value {
  try {
    return schema.parse(JSON.parse(text));
  } catch (cause) {
    throw new Error('unexpected output of smartctl --json', { cause });
  }
}
