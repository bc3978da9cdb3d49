import {
  type CommandOutline,
  outlineCommand,
  outlineGroup,
} from '@/common/node/cli/command-outline';
import { ANSIBLE_COMMANDS } from './commands/ansible-inventory';
import { BACKUP_COMMANDS } from './commands/backup';
import { BUILD_COMMANDS } from './commands/builds';
import { CALL_COMMANDS } from './commands/call';
import { COMPLIANCE_COMMANDS } from './commands/compliance';
import { CONFIG_COMMANDS } from './commands/config';
import { COPY_SAMPLES_COMMANDS } from './commands/copy-samples';
import { CREATE_ADMIN_COMMANDS } from './commands/create-admin';
import { DASHBOARD_COMMANDS } from './commands/dashboards';
import { DEVICE_COMMANDS } from './commands/devices';
import { EDIT_COMMANDS } from './commands/edit-pack';
import { ENROLMENT_COMMANDS } from './commands/enrolment';
import { MONITOR_COMMANDS } from './commands/monitors';
import { MOVE_COMMANDS } from './commands/move';
import { NODE_COMMANDS } from './commands/nodes';
import { POLICY_COMMANDS } from './commands/pack-policy';
import { SECRET_COMMANDS } from './commands/pack-secrets';
import { PACK_COMMANDS } from './commands/packs';
import { PARENT_COMMANDS } from './commands/parents';
import { PATCH_COMMANDS } from './commands/patch';
import { RECORD_COMMANDS } from './commands/record-pack';
import { REPORT_COMMANDS } from './commands/report';
import { ROLLOUT_COMMANDS } from './commands/rollout';
import { SERVICE_COMMANDS } from './commands/service';
import { DISCOVERY_COMMANDS } from './commands/services';
import { STATUS_COMMANDS } from './commands/status';
import { TOKEN_COMMANDS } from './commands/tokens';
import { USER_COMMANDS } from './commands/users';
import type { Command } from './define-command';

/** In the order of the help. */
export const COMMANDS: readonly Command[] = [
  ...STATUS_COMMANDS,
  ...BACKUP_COMMANDS,
  ...MOVE_COMMANDS,
  ...COPY_SAMPLES_COMMANDS,
  ...CREATE_ADMIN_COMMANDS,
  ...USER_COMMANDS,
  ...TOKEN_COMMANDS,
  ...SERVICE_COMMANDS,
  ...ENROLMENT_COMMANDS,
  ...BUILD_COMMANDS,
  ...NODE_COMMANDS,
  ...DISCOVERY_COMMANDS,
  ...ANSIBLE_COMMANDS,
  ...MONITOR_COMMANDS,
  ...PARENT_COMMANDS,
  ...DEVICE_COMMANDS,
  ...PACK_COMMANDS,
  ...EDIT_COMMANDS,
  ...SECRET_COMMANDS,
  ...RECORD_COMMANDS,
  ...POLICY_COMMANDS,
  ...ROLLOUT_COMMANDS,
  ...PATCH_COMMANDS,
  ...COMPLIANCE_COMMANDS,
  ...CONFIG_COMMANDS,
  ...DASHBOARD_COMMANDS,
  ...REPORT_COMMANDS,
  ...CALL_COMMANDS,
];

/** The summary of each command group. */
export const TOPICS: Readonly<Record<string, string>> = {
  audit: 'Inspect the audit log.',
  users: 'Manage user accounts.',
  tokens: 'Manage API tokens.',
  'join-token': 'Manage join tokens.',
  keys: 'Manage server identity keys.',
  builds: 'Publish signed builds for agent upgrades.',
  monitors: 'List and manage monitors of URLs, ports and heartbeats.',
  parents: 'Manage the parents of nodes and monitors.',
  devices: 'Manage SNMP devices.',
  packs: 'Deploy packs to nodes.',
  'packs parameters': 'Manage pack parameters for all nodes, zones, groups and nodes.',
  'packs secrets': 'Manage secret pack parameters.',
  'packs policy': 'Manage approvals and change freezes.',
  'packs rollout': 'Manage rollouts.',
  patch: 'Update and reboot hosts, and upgrade agents.',
  config: 'Manage alerting and the status page as files.',
  dashboards: 'Manage custom dashboards.',
  report: 'Show reports.',
  compliance: 'Export results, and pause or resume changes on all nodes.',
};

export function outlineServerCommands(): CommandOutline[] {
  const groups = Object.entries(TOPICS).map(([path, summary]) => outlineGroup(path, summary));
  return [...COMMANDS.map(outlineCommand), ...groups];
}
