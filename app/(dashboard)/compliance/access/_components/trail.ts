export const ACCESS_TRAIL = [
  { href: '/compliance', label: 'Compliance' },
  { href: '/compliance/access', label: 'Access' },
] as const;
