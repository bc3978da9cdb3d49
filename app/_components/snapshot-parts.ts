import type { SnapshotPart } from '@/common/fleet/node-snapshot';

/** Labels for node snapshot sections. */
export const PART_LABELS: Readonly<Record<SnapshotPart, string>> = {
  node: 'Node details',
  groups: 'Groups',
  checks: 'Checks',
  rules: 'Rules',
  packs: 'Packs',
  parameters: 'Parameters',
  packages: 'Packages',
  files: 'Files in /etc',
  facts: 'Facts',
};
