import { scopeLabel } from '@/common/packs/parameters/parameter-scope';
import type { AuditRow } from './audit';

/** By action, the words between the actor and the target. */
const PHRASES: Readonly<Record<string, string>> = {
  'alertmanager.receive': 'sent alerts from',
  'device.watch-ports': 'changed the monitored ports of',
  'exec.cancel': 'cancelled the command',
  'exec.finish': 'finished the command',
  'exec.start': 'started the command',
  'fleet.pause': 'paused rule changes on',
  'fleet.resume': 'resumed rule changes on',
  'kv.delete': 'deleted the key',
  'kv.put': 'wrote the key',
  'logs.read': 'read the logs',
  'node.ask-new-key': 'requested a new key from',
  'node.enrol-refused': 'was refused enrolment as',
  'node.key-rotated': 'rotated the key of',
  'node.parents': 'changed the parents of',
  'node.settle': 'resolved the duplicate identity of',
  'incident.note': 'added a note to the alert',
  'packs.push': 'deployed packs to',
  'packs.remove-secret': 'removed the secret',
  'packs.set-secret': 'stored the secret',
  'patch.fail': 'recorded a failure in the patch run',
  'patch.release': 'released a host from the patch run',
  'patch.retry': 'retried a host in the patch run',
  'rollout.abort': 'rolled back the rollout to',
  'rollout.policy': 'changed the deployment policy',
  'route.order': 'reordered the routes',
  'route.override': 'changed who is on call for the route',
  'rule.enforce': 'requested the remediation of',
  'rule.enforced': 'received the result of remediating',
  'rule.unwaive': 'removed the waiver of',
  'server.move': 'moved the database',
  'server.restore': 'restored the database',
  'silence.extend': 'changed the end of the silence',
  'two-factor.backup-codes': 'created backup codes for',
  'two-factor.off': 'disabled two-factor authentication for',
  'two-factor.on': 'enabled two-factor authentication for',
  'user.accept': 'accepted the invitation for',
  'user.password': 'changed the password of',
  'user.reset-link': 'created a password reset link for',
  'user.set-up': 'set up the first account,',
  'user.sign-in': 'signed in as',
  'user.sign-in-refused': 'failed to sign in as',
  'zone.key-force': 'forced a new gossip key in the zone',
  'zone.key-rotate': 'rotated the gossip key of the zone',
};

/** Where the noun of an action is not the word that users know. */
const NOUNS: Readonly<Record<string, string>> = {
  incident: 'alert',
  patch: 'patch run',
  rollout: 'rollout to',
  session: 'session of',
};

/** Where adding "ed" is not enough. */
const PAST_TENSES: Readonly<Record<string, string>> = {
  cancel: 'cancelled',
  enrol: 'enrolled',
  forget: 'forgot',
  refuse: 'rejected',
  set: 'set',
};

/** These targets have no name of their own. */
const UNNAMED_TARGETS = /^(?:packs:policy|route:all|alerts:heartbeat|server:.*)$/;

/** An action as the words between its actor and its target: `removed the node`. */
export function auditPhrase(action: string): string {
  const own = (words: Readonly<Record<string, string>>, key: string): string | undefined =>
    Object.hasOwn(words, key) ? words[key] : undefined;
  const [, module, setting] = /^zone\.(.+)-(on|off)$/.exec(action) ?? [];
  if (module !== undefined)
    return `${setting === 'on' ? 'enabled' : 'disabled'} ${module.replace('dns', 'DNS')} in the zone`;
  const [noun = '', verb = ''] = action.split('.');
  const past = own(PAST_TENSES, verb) ?? `${verb.replace(/e$/, '')}ed`;
  return own(PHRASES, action) ?? `${past} the ${own(NOUNS, noun) ?? noun.replaceAll('-', ' ')}`;
}

/** The target's name at that time, or else its ID. */
export function auditTargetText({ target, targetName }: AuditRow): string {
  if (UNNAMED_TARGETS.test(target)) return '';
  const name = targetName || target.slice(target.indexOf(':') + 1);
  return target.startsWith('packs:') ? scopeLabel(name) : name;
}
