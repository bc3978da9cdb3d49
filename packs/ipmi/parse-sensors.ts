export interface Sensor {
  /** Includes the sensor number if several sensors have the same name. */
  readonly name: string;
  readonly state: 'ok' | 'warning' | 'critical';
  readonly reading: string;
}

/** Parses lines such as `Fan1 | 30h | lcr | 7.1 | 200 RPM`. Omits sensors without a reading. */
export function parseSensors(text: string, ignored: readonly string[]): Sensor[] {
  const rows = text
    .split('\n')
    .filter((line) => line.includes('|'))
    .map((line) => {
      const [name = '', id, status = '', , reading] = line.split('|').map((cell) => cell.trim());
      if (reading === undefined)
        throw new Error(`Unexpected output of ipmitool: ${line.slice(0, 200)}`);
      return { name, id, status, reading };
    });
  return (
    rows
      // Controller and FRU locators, such as "Dynamic MC @ 20h", are not sensors.
      .filter(
        ({ name, status, reading }) =>
          status !== 'ns' && !reading.includes('@') && !ignored.includes(name),
      )
      .map(({ name, id, status, reading }) => ({
        name: rows.filter((row) => row.name === name).length > 1 ? `${name} ${id}` : name,
        state: stateOf(status, reading),
        reading,
      }))
  );
}

const HARMLESS = /Deasserted|Not Exceeded/i;
const DEGRADED =
  /Predictive|Degraded|Non-critical|: Sufficient|\bCorrectable|Throttl|Intrusion|Rebuild in|Log (?:almost )?full|^Low$|out-of-range, but/i;
const FAILED =
  /Fail|\bFault\b|Error|[IPS]ERR\b|Lost|Uncorrectable|Critical|(?:Non-|Un)recoverable|Thermal Trip|Insufficient|Exceeded|Rebuild Aborted|Memory Device Disabled/i;

/** A discrete sensor has the status `ok` even if it reports a failure, so its events count too. */
function stateOf(status: string, reading: string): Sensor['state'] {
  const events = reading.split(/, (?!but)/).filter((event) => !HARMLESS.test(event));
  if (
    /^[lu]?(?:cr|nr)$/.test(status) ||
    events.some((event) => FAILED.test(event) && !DEGRADED.test(event))
  )
    return 'critical';
  return status !== 'ok' || events.some((event) => DEGRADED.test(event)) ? 'warning' : 'ok';
}
