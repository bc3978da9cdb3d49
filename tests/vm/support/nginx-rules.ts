/**
 * One rule would enable nginx before it starts it. An enabled service must respond, and an emulated
 * guest can take long enough between the two commands for an alert.
 */
export const NGINX_RULES = [
  { name: 'nginx runs', service: { service: 'nginx', running: true } },
  { name: 'nginx is enabled', service: { service: 'nginx', enabled: true }, after: ['nginx runs'] },
];
