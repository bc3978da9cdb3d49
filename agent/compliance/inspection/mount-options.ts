import { PRIVATE_MOUNT } from '@/agent/collectors/security-policy';
import {
  COMPLIANT,
  deferredFinding,
  type Finding,
  joinFindings,
  unverifiedFinding,
} from '../definitions/define-rule-type';
import type { Change } from '../planning/change';
import { effectiveOptions } from './formats/fstab';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';

export interface LiveMount {
  readonly point: string;
  readonly type: string;
  /** As in `/proc/1/mounts`. */
  readonly options: string;
  readonly remount: Change;
}

type Values = ReadonlyMap<string, string>;

/** Lists an empty tmpfs with the given options from a temporary mount namespace. */
const TMPFS_FORM = `${PRIVATE_MOUNT}
mount -n -t tmpfs -o "$1" opsbro-probe /tmp && grep "^opsbro-probe " /proc/self/mounts`;
const REMOUNTABLE = ['size', 'nr_inodes', 'huge'];
/** These only initialise the root directory of a tmpfs. The values are the defaults. */
const INITIAL = { mode: '1777', uid: '0', gid: '0' } as const;
/** A percentage was converted at mount time, and the amount of memory varies slightly. */
const PERCENTAGE_TOLERANCE = 0.05;
/** Linux 5.8 and later list these names instead of their positions. */
const HIDEPID = ['off', 'noaccess', 'invisible', '', 'ptraceable'];
const NFS_OPTIONS = ['vers', 'proto', 'sec', 'timeo', 'retrans', 'recovery'];
const NFS_SYNONYMS = [
  [/^nfsvers=|^v(?=\d)/, 'vers='],
  [/^(?=(?:tcp|udp|rdma)$)/, 'proto='],
  [/^(?=(?:hard|soft|softerr)$)/, 'recovery='],
] as const;

/**
 * Compares the file system options whose form in the kernel's table is known.
 * @param wanted in fstab(5) format
 */
export async function optionsFinding(
  wanted: string,
  mount: LiveMount,
  machine: MachineView,
): Promise<Finding> {
  if (mount.type === 'tmpfs') return tmpfsFinding(valuesOf(wanted), mount, machine);
  if (mount.type === 'proc') return procFinding(valuesOf(wanted), mount);
  return /^nfs4?$/.test(mount.type) ? nfsFinding(wanted, mount) : COMPLIANT;
}

function valuesOf(options: string, rename = (option: string): string => option): Values {
  return new Map(
    effectiveOptions(options).flatMap((option) => {
      const [, name, value] = /^([^=]+)=(.*)$/.exec(rename(option)) ?? [];
      return name === undefined || value === undefined ? [] : [[name, value] as const];
    }),
  );
}

function optionsText(names: readonly string[], values: Values): string {
  return names.map((name) => `${name}=${values.get(name)}`.replace('recovery=', '')).join();
}

/** @param remark what an operator has to do if a remount would not apply the options */
function drift(options: string, mount: LiveMount, remark?: string): Finding {
  if (options === '') return COMPLIANT;
  const [expected, found] = [`mounted with ${options}`, `mounted with ${mount.options}`];
  const differences = [{ what: mount.point, expected, found }];
  return remark ? deferredFinding(differences, remark) : { differences, changes: [mount.remount] };
}

async function tmpfsFinding(
  wanted: Values,
  mount: LiveMount,
  { ask, files }: MachineView,
): Promise<Finding> {
  const live = valuesOf(mount.options);
  const names = [...REMOUNTABLE, 'nr_blocks', ...Object.keys(INITIAL)].filter(
    (name) => wanted.has(name) && wanted.get(name) !== live.get(name),
  );
  if (names.length === 0) return COMPLIANT;
  const memoryKib = /^MemTotal:\s*(\d+)/m.exec((await files.text('/proc/meminfo')) ?? '')?.[1];
  const words = ['unshare', '--mount', 'sh', '-c', TMPFS_FORM, 'sh', optionsText(names, wanted)];
  const exit = await ask(words, { inputs: memoryKib ?? '', isPrivileged: true });
  if (exit.is === 'failed' || exit.code !== 0)
    return unverifiedFinding(`the options of ${mount.point}`, failureOf(exit));
  const normal = valuesOf(exit.stdout.split(' ')[3] ?? '');
  // The kernel omits a value that equals its default.
  const sizeKib = (values: Values): number =>
    Number.parseInt(values.get('size') ?? String(Number(memoryKib ?? 0) / 2), 10);
  const tolerance = wanted.get('size')?.endsWith('%') ? PERCENTAGE_TOLERANCE : 0;
  const remountable = names.filter((name) =>
    name === 'size' || name === 'nr_blocks'
      ? Math.abs(sizeKib(live) - sizeKib(normal)) > tolerance * sizeKib(normal)
      : REMOUNTABLE.includes(name) && normal.get(name) !== live.get(name),
  );
  const root = await files.facts(mount.point);
  const current = { mode: root?.mode.toString(8).padStart(3, '0'), uid: root?.uid, gid: root?.gid };
  const initial = (['mode', 'uid', 'gid'] as const).filter((name) => {
    const accepted = [live.get(name) ?? INITIAL[name], String(current[name])];
    return names.includes(name) && !accepted.includes(normal.get(name) ?? INITIAL[name]);
  });
  const remark = `a remount cannot change this; run chmod or chown on ${mount.point}, or unmount it`;
  return joinFindings([
    drift(optionsText(remountable, wanted), mount),
    drift(optionsText(initial, wanted), mount, remark),
  ]);
}

function procFinding(wanted: Values, mount: LiveMount): Finding {
  const [expected, found] = [wanted, valuesOf(mount.options)].map((values) => {
    const value = values.get('hidepid') ?? 'off';
    return HIDEPID[Number(value)] ?? value;
  });
  const differs = wanted.has('hidepid') && expected !== found;
  return differs ? drift(optionsText(['hidepid'], wanted), mount) : COMPLIANT;
}

/** The server may lower rsize and wsize, so they are not compared. */
function nfsFinding(options: string, mount: LiveMount): Finding {
  const rename = (option: string): string =>
    NFS_SYNONYMS.reduce((text, [synonym, name]) => text.replace(synonym, name), option);
  const [wanted, live] = [valuesOf(options, rename), valuesOf(mount.options, rename)];
  const names = NFS_OPTIONS.filter((name) => {
    const [expected, found] = [wanted.get(name), live.get(name)];
    if (expected === undefined || found === undefined) return false;
    // vers=4 allows 4.2, proto=tcp allows tcp6, and sec lists alternatives.
    const forms = [found, found.replace(/\.\d+$|(?<=[a-z])6$/, '')];
    return !expected.split(':').some((each) => forms.includes(each));
  });
  const remark = `a remount cannot change NFS options; unmount ${mount.point} and every other mount of this export`;
  return drift(optionsText(names, wanted), mount, remark);
}
