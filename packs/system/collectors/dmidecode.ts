import { defineOpenCollector, notEligible } from '@/agent/collectors/define-collector';
import { each, fact } from '@/agent/collectors/shape';

const DIRECTORY = '/sys/class/dmi/id';

/** Source: the SMBIOS data in `/sys/class/dmi/id`. */
export default defineOpenCollector({
  name: 'dmidecode',
  summary: 'Vendor, model, version and serial numbers of the system, mainboard and firmware.',
  intervalMs: 3_600_000,
  shape: each('field', fact('Value reported by the firmware. Serial numbers require root.')),
  async collect({ host }) {
    const fields: Record<string, string> = {};
    for (const name of host.list(DIRECTORY)) {
      // Directories and root-only files are unreadable.
      const value = name === 'uevent' ? undefined : host.tryText(`${DIRECTORY}/${name}`)?.trim();
      if (value !== undefined && value !== '') fields[name] = value;
    }
    if (Object.keys(fields).length === 0) {
      return notEligible(
        `${DIRECTORY} is empty: this is a container, or the firmware has no SMBIOS`,
      );
    }
    return { kind: 'data', data: fields };
  },
});
