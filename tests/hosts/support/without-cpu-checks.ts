/**
 * Pack files by path. Test hosts share the machine's CPU, and a rollout waits for a check that
 * starts to fail, then rolls back.
 */
export const WITHOUT_CPU_CHECKS = {
  'linux/pack.yaml': { name: 'linux', version: '1.0.0', summary: 'Linux' },
  'linux/parameters.yaml': {
    check_overrides: {
      type: 'strings',
      help: 'Overrides.',
      default: ['cpu enabled=false', 'load-average enabled=false'],
    },
  },
};
