import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { fact, gauge } from '@/agent/collectors/shape';
import { windowsServices } from '@/agent/collectors/windows-services';

/** Source: the service control manager. */
export default defineCollector({
  name: 'windows_services',
  summary: 'Running, failed and required Windows services.',
  intervalMs: 30_000,
  shape: {
    total: gauge('count', 'Installed services.'),
    running: gauge('count', 'Running services.'),
    running_names: fact<string[]>('Names of running services.'),
    failed: fact<string[]>('Automatic services that stopped with an error.'),
    required_not_running: fact<string[]>(
      'Entries of required_services that are missing or not running.',
    ),
  },
  async collect({ host, parameters, signal }) {
    if (host.platform !== 'win32') return notEligible('this host does not run Windows');
    const services = await windowsServices(host, signal);
    const running = services.filter(({ state }) => state === 'running');
    return {
      kind: 'data',
      data: {
        total: services.length,
        running: running.length,
        running_names: running.map(({ name }) => name).sort(),
        // Many automatic services exit normally when they are idle.
        failed: services
          .filter(
            ({ state, startType, exitCode }) =>
              state === 'stopped' && startType === 'automatic' && exitCode !== 0,
          )
          .map(({ name }) => name),
        required_not_running: parameters
          .texts('required_services')
          .filter(
            (name) => !running.some((each) => each.name.toLowerCase() === name.toLowerCase()),
          ),
      },
    };
  },
});
