import { KEEP_DOMAIN } from '@/agent/platform/selinux';
import { hasErrno } from '@/common/node/atomic-file';
import type { Host } from './host';

/** Starts a script that mounts only in a private namespace. */
export const PRIVATE_MOUNT: string = `mount() (${KEEP_DOMAIN}; exec mount "$@")`;

/** Whether no denial is to be expected: the agent is root, and sees the kernel's threads. */
export function isRootOfMachine(host: Host): boolean {
  return host.user.uid === 0 && host.tryText('/proc/2/comm')?.trim() === 'kthreadd';
}

/**
 * Like `Host.tryText`, for a file whose absence means that nothing is wrong.
 * @throws {HostFileError} if it is denied although no denial is to be expected
 */
export function textUnlessDenied(host: Host, path: string): string | undefined {
  try {
    return host.readText(path);
  } catch (error) {
    if (hasErrno((error as Error).cause, 'EACCES') && isRootOfMachine(host)) throw error;
    return undefined;
  }
}

/** Names the security module that may have caused a failure, if one restricts the agent. */
export function withPolicyHint(host: Host, reason: string): string {
  const failure = reason.replace(/\.$/, '');
  if (host.tryText('/sys/fs/selinux/enforce')?.trim() === '1')
    return `${failure}. SELinux is enforcing and may deny this; see ausearch -m avc,user_avc`;
  const label =
    host.tryText('/proc/self/attr/apparmor/current') ?? host.tryText('/proc/self/attr/current');
  const profile = /^(.+) \(enforce\)/.exec(label ?? '')?.[1];
  if (profile === undefined) return reason;
  return `${failure}. The AppArmor profile ${profile} is enforced and may deny this; see journalctl -k`;
}

/** Like `withPolicyHint`, for an error that may have any cause. It only adds advice. */
export function withDenialHint(host: Host, reason: string): string {
  const isDenial = /(?:permission|access) denied\b(?! for)|not permitted|\bE(?:ACCES|PERM)\b/i.test(
    reason,
  );
  const hasHint = reason.includes(' and may deny this;');
  return isDenial && !hasHint && host.user.uid === 0 ? withPolicyHint(host, reason) : reason;
}
