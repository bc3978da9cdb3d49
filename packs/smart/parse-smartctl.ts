import { z } from 'zod';

const scanSchema = z.object({
  smartctl: z.object({}),
  devices: z.array(z.object({ name: z.string(), type: z.string() })).default([]),
});

const coded = z.object({ value: z.number() });
const selfTest = z.object({ self_test_code: coded, self_test_result: coded });

const reportSchema = z
  .object({
    smartctl: z.object({ messages: z.array(z.object({ string: z.string() })).default([]) }),
    model_name: z.string(),
    scsi_model_name: z.string(),
    scsi_vendor: z.string(),
    // The name of scsi_vendor before smartctl 7.3.
    vendor: z.string(),
    endurance_used: z.object({ current_percent: z.number() }),
    nvme_self_test_log: z.object({ table: z.array(selfTest.nullable()).default([]) }),
    serial_number: z.string(),
    smart_support: z.object({ available: z.boolean() }),
    smart_status: z.object({ passed: z.boolean() }),
    temperature: z.object({ current: z.number().optional() }),
    ata_smart_attributes: z.object({
      table: z
        .array(
          z.object({
            id: z.number(),
            name: z.string(),
            value: z.number().default(0),
            raw: z.object({ string: z.string() }),
          }),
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

type Report = z.infer<typeof reportSchema>;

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
      failedSelfTest: (exitCode & SELF_TEST_ERRORS) !== 0 || hasFailedNvmeTest(report),
      values: valuesOf(report),
    };
  }
  const message = report.smartctl?.messages.map(({ string }) => string).join(' ') ?? '';
  if (/Device is in (?:STANDBY|SLEEP)/.test(message)) return 'standby';
  if (lacksSmart(report, message)) return 'unsupported';
  throw new Error(
    message.slice(0, 200) || 'no health status; enable SMART or add the disk to disks_ignored',
  );
}

/** A virtual disk, or the volume of a RAID controller, whose disks the scan lists separately. */
function lacksSmart({ smart_support, scsi_vendor, vendor }: Report, message: string): boolean {
  if (/Unknown USB bridge|(?:try adding|requires option) '-d /.test(message)) return true;
  // If ATA commands are denied, a SATA disk can look like a SCSI disk without SMART.
  if ((scsi_vendor ?? vendor) === 'ATA') return false;
  return smart_support === undefined ? vendor !== undefined : !smart_support.available;
}

const NVME_EXTENDED_TEST = 2;
const NVME_TEST_FAILURES = [5, 6, 7];

/** The exit code does not cover NVMe. As for ATA, only a later extended test outdates a failure. */
function hasFailedNvmeTest({ nvme_self_test_log: log }: Report): boolean {
  for (const test of log?.table ?? []) {
    if (test === null) continue;
    const result = test.self_test_result.value;
    if (NVME_TEST_FAILURES.includes(result)) return true;
    if (result === 0 && test.self_test_code.value === NVME_EXTENDED_TEST) return false;
  }
  return false;
}

/** Attributes whose normalized value falls from 100. Attribute 230 has such a name, but rises. */
const WEAR_ATTRIBUTES =
  /^(?:17[37] Wear_Leveling_Count|233 Media_Wearout_Indicator|\d+ (?:Percent_Life(?:time)?_Remain|SSD_Life_Left|Remaining_Lifetime_Perc))/;
/** These have the remaining percentage in the raw value, if it is within 1 to 100. */
const RAW_PERCENTAGES = /^(?:SSD_Life_Left|Remaining_Lifetime_Perc)/;

function ataWear({ ata_smart_attributes: attributes, endurance_used }: Report): number | undefined {
  const isPercentage = (value: number) => value >= 1 && value <= 100;
  const used = (attributes?.table ?? [])
    .filter(({ id, name }) => WEAR_ATTRIBUTES.test(`${id} ${name}`))
    .flatMap(({ name, value, raw }) => {
      const count = Number(raw.string);
      if (RAW_PERCENTAGES.test(name) && isPercentage(count)) return [100 - count];
      // Drives that do not maintain the value report 0, but Micron's reach it when worn out.
      return isPercentage(value) || (value === 0 && name.startsWith('Percent'))
        ? [100 - value]
        : [];
    });
  if (endurance_used !== undefined) used.push(endurance_used.current_percent);
  return used.length > 0 ? Math.max(...used) : undefined;
}

function valuesOf(report: Report) {
  // Some vendors reuse the IDs for other counters, and pack several numbers into the raw value.
  const attribute = (id: number, name: RegExp) => {
    const row = report.ata_smart_attributes?.table.find(
      (row) => row.id === id && name.test(row.name),
    );
    return row && Number.parseInt(row.raw.string, 10);
  };
  const { nvme_smart_health_information_log: nvme, scsi_error_counter_log: scsi } = report;
  const ataErrors = [attribute(187, /Unc/i), attribute(198, /Unc/i)].filter(
    (count) => count !== undefined,
  );
  const scsiErrors =
    scsi && Object.values(scsi).reduce((sum, log) => sum + log.total_uncorrected_errors, 0);
  return {
    model: report.model_name ?? report.scsi_model_name,
    serial: report.serial_number,
    temperature: report.temperature?.current,
    reallocated_sectors: attribute(5, /Realloc|Retired|Bad/) ?? report.scsi_grown_defect_list,
    pending_sectors: attribute(197, /Pending_Sector/),
    media_errors:
      ataErrors.length > 0 ? Math.max(...ataErrors) : (nvme?.media_errors ?? scsiErrors),
    wear_percent:
      nvme?.percentage_used ?? report.scsi_percentage_used_endurance_indicator ?? ataWear(report),
  };
}

function parseJson<Value>(schema: z.ZodType<Value>, text: string): Value {
  try {
    return schema.parse(JSON.parse(text));
  } catch (cause) {
    throw new Error('unexpected output of smartctl --json', { cause });
  }
}
