import type { Verdict } from '@/common/fleet/host-account';

/** What prevents an answer: `/etc/pam.d/sshd:4: pam_access.so is not evaluated`. */
export interface Unknown {
  readonly cause: string;
}

/** An answer that is certain only if everything relevant was understood. */
export type Finding = 'yes' | 'no' | Unknown;

export function unknown(source: string, problem: string): Unknown {
  return { cause: `${source}: ${problem}` };
}

export function isUnknown(finding: Finding): finding is Unknown {
  return typeof finding !== 'string';
}

export function certain(isTrue: boolean): Finding {
  return isTrue ? 'yes' : 'no';
}

export function allOf(findings: readonly Finding[]): Finding {
  return findings.includes('no') ? 'no' : (findings.find(isUnknown) ?? 'yes');
}

export function anyOf(findings: readonly Finding[]): Finding {
  return findings.includes('yes') ? 'yes' : (findings.find(isUnknown) ?? 'no');
}

export function not(finding: Finding): Finding {
  return isUnknown(finding) ? finding : certain(finding === 'no');
}

export function verdictOf(finding: Finding): Verdict {
  return isUnknown(finding) ? 'unknown' : finding;
}
