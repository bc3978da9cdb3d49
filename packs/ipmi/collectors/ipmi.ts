import {
  defineCollector,
  noDevicesInContainer,
  notEligible,
} from '@/agent/collectors/define-collector';
import { type Finding, problemsFirst } from '@/agent/collectors/findings';
import { programOutput } from '@/agent/collectors/service/program-output';
import { each, fact, gauge } from '@/agent/collectors/shape';
import { parseSensors, parseTypes, type Sensor } from '../parse-sensors';

/** Source: `sdr elist`, see ipmitool(1). The thresholds are the BMC's own. */
export default defineCollector({
  name: 'ipmi',
  summary: 'Hardware sensors of the local BMC.',
  intervalMs: 120_000,
  timeoutMs: 115_000,
  fix: 'Run the agent as root. Under systemd, set ProtectClock=no with "systemctl edit opsbro-agent" to allow access to /dev/ipmi0.',
  shape: {
    count: gauge('count', 'Sensors with a reading.'),
    failures: fact<string[]>('Sensors that exceed a critical threshold or report a failure.'),
    warnings: fact<string[]>('Sensors that exceed a non-critical threshold or report degradation.'),
    findings: fact<Finding[]>('Each sensor: name, state and text.'),
    temperature: each('sensor', gauge('celsius', 'Temperature.')),
    fan_rpm: each('sensor', gauge('count', 'Fan speed in revolutions per minute.')),
    power_watts: each('sensor', gauge('count', 'Power in watts.')),
  },
  async collect({ host, parameters, signal }) {
    if (!host.exists('/dev/ipmi0')) return notEligible('/dev/ipmi0 not found');
    if (!host.exists('/usr/bin/ipmitool') && !host.exists('/usr/sbin/ipmitool'))
      return notEligible('ipmitool is not installed');
    if (host.isContainerAgent) return noDevicesInContainer();
    const ipmitool = (...words: string[]) =>
      programOutput(host, ['ipmitool', 'sdr', ...words], {
        timeoutMs: 55_000,
        signal,
        isPrivileged: true,
      });
    const [text, ignored] = [await ipmitool('elist'), parameters.texts('sensors_ignored')];
    const labels = parseSensors(text, ignored).flatMap(({ label, needsType }) =>
      needsType ? [label] : [],
    );
    // Without its type, such a sensor is a warning.
    const details =
      labels.length === 0 ? '' : await ipmitool('get', '--', ...labels).catch(() => '');
    const sensors = parseSensors(text, ignored, parseTypes(details));
    if (sensors.length === 0) throw new Error('ipmitool returned no sensor readings.');
    const problems = (wanted: Sensor['state']) =>
      sensors
        .filter(({ state }) => state === wanted)
        .map(({ name, reading }) => `${name}: ${reading}`);
    const values = (unit: string) =>
      Object.fromEntries(
        sensors.flatMap(({ name, reading }) => {
          const [, value, found] = /^(-?[\d.]+) ([^,]+)/.exec(reading) ?? [];
          return found === unit ? [[name, Number(value)]] : [];
        }),
      );
    return {
      kind: 'data',
      data: {
        count: sensors.length,
        failures: problems('critical'),
        warnings: problems('warning'),
        findings: problemsFirst(
          sensors.map(({ name, state, reading, isAbsent }) => ({
            name: name || 'unnamed',
            state: isAbsent ? 'skipped' : state,
            text: state === 'ok' && !isAbsent ? 'no fault' : reading,
          })),
        ),
        temperature: values('degrees C'),
        fan_rpm: values('RPM'),
        power_watts: values('Watts'),
      },
    };
  },
});
