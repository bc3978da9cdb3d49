import { archive } from '../rule-types/archive';
import { authorizedKeys } from '../rule-types/authorized-keys';
import { autoLogout } from '../rule-types/auto-logout';
import { command } from '../rule-types/command';
import { cronJob } from '../rule-types/cron-job';
import { directory } from '../rule-types/directory';
import { fileBlock } from '../rule-types/file-block';
import { fileContent } from '../rule-types/file-content';
import { fileIntegrity } from '../rule-types/file-integrity';
import { fileLine } from '../rule-types/file-line';
import { fileRights } from '../rule-types/file-rights';
import { firewallRule } from '../rule-types/firewall-rule';
import { getUrl } from '../rule-types/get-url';
import { gitCheckout } from '../rule-types/git-checkout';
import { group } from '../rule-types/group';
import { hostsEntry } from '../rule-types/hosts-entry';
import { kernelModule } from '../rule-types/kernel-module';
import { loginBanner } from '../rule-types/login-banner';
import { motd } from '../rule-types/motd';
import { mount } from '../rule-types/mount';
import { nfsExport } from '../rule-types/nfs-export';
import { nfsMount } from '../rule-types/nfs-mount';
import { packageInstalled } from '../rule-types/package';
import { registry } from '../rule-types/registry';
import { repository } from '../rule-types/repository';
import { resolver } from '../rule-types/resolver';
import { route } from '../rule-types/route';
import { service } from '../rule-types/service';
import { sshd } from '../rule-types/sshd';
import { sudoers } from '../rule-types/sudoers';
import { symlink } from '../rule-types/symlink';
import { sysctl } from '../rule-types/sysctl';
import { systemdTimer } from '../rule-types/systemd-timer';
import { user } from '../rule-types/user';
import type { RuleType } from './define-rule-type';

/** All rule types. A test fails if a file in `rule-types/` is missing here. */
export const RULE_TYPES: readonly RuleType[] = [
  archive,
  authorizedKeys,
  autoLogout,
  command,
  cronJob,
  directory,
  fileBlock,
  fileContent,
  fileIntegrity,
  fileLine,
  fileRights,
  firewallRule,
  getUrl,
  gitCheckout,
  group,
  hostsEntry,
  kernelModule,
  loginBanner,
  motd,
  mount,
  nfsExport,
  nfsMount,
  packageInstalled,
  registry,
  repository,
  resolver,
  route,
  service,
  sshd,
  sudoers,
  symlink,
  sysctl,
  systemdTimer,
  user,
];

const BY_NAME = new Map(
  RULE_TYPES.flatMap((type) =>
    [type.name, type.originalName ?? type.name].map((name) => [name, type] as const),
  ),
);

export function findRuleType(name: string): RuleType | undefined {
  return BY_NAME.get(name);
}

export const RULE_TYPE_NAMES = RULE_TYPES.map(({ name }) => name);
