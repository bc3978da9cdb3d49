import { needsType, type SensorState, severityOf } from './event-severity';

export interface Sensor {
  /** The name in the BMC. */
  readonly label: string;
  /** Includes the sensor number if several sensors have the same name. */
  readonly name: string;
  readonly state: SensorState;
  /** Its state depends on its type, which the list does not show. */
  readonly needsType: boolean;
  /** An empty socket or bay, which is a fault only if it was occupied before. */
  readonly isAbsent: boolean;
  readonly reading: string;
}

/** Parses lines such as `Fan1 | 30h | lcr | 7.1 | 200 RPM`. Omits sensors without a reading. */
export function parseSensors(
  text: string,
  ignored: readonly string[],
  types: ReadonlyMap<string, number> = new Map(),
): Sensor[] {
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
        state: stateOf(status, reading, types.get(name)),
        label: name,
        needsType: eventsOf(reading).some(needsType),
        isAbsent: /^(?:(?:Device )?Absent|Not Installed)$/.test(reading),
        reading,
      }))
      .filter(({ name }) => !ignored.includes(name))
  );
}

/** Sensor types by label, from the output of `sdr get`. */
export function parseTypes(text: string): Map<string, number> {
  return new Map(
    text.split(/^(?=Sensor ID)/m).flatMap((block): [string, number][] => {
      const label = /^Sensor ID\s*: (.*) \(0x/.exec(block)?.[1];
      const type = /Sensor Type.*\((0x[\da-f]+)\)/i.exec(block)?.[1];
      return label === undefined || type === undefined ? [] : [[label.trim(), Number(type)]];
    }),
  );
}

function eventsOf(reading: string): string[] {
  return reading.split(/, (?!but)/);
}

/** A discrete sensor has the status `ok` even if it reports a failure, so its events count too. */
function stateOf(status: string, reading: string, type: number | undefined): SensorState {
  const states = eventsOf(reading).map((event) => severityOf(event, type));
  if (/^[lu]?(?:cr|nr)$/.test(status) || states.includes('critical')) return 'critical';
  return status !== 'ok' || states.includes('warning') ? 'warning' : 'ok';
}
