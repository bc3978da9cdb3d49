import type { Host } from '@/agent/collectors/host';

/** What distinguishes processes of the same name. Other arguments may be secret and are omitted. */
export type ProcessOrigin = {
  /** The file or module that an interpreter runs. */
  readonly script?: string;
  /** The systemd service. */
  readonly unit?: string;
};

/** Node.js 24 names its process after its main thread. */
const INTERPRETER =
  /^(?:node|(?:node-)?MainThread|bun|python|ruby|perl|php|java|dotnet|(?:ba|da)?sh)[\d.]*$/;
const SCRIPT = /^[\w@./+-]{1,200}\.(?:[cm]?[jt]s|py|rb|pl|php|jar|dll|sh)$/;

export function readOrigin(host: Host, pid: number, name: string): ProcessOrigin {
  const unit = /^.*\/([^/\n]+\.service)(?:\/|$)/m.exec(
    host.tryText(`/proc/${pid}/cgroup`) ?? '',
  )?.[1];
  const script = readScript(host, pid, name);
  return { ...(script !== undefined && { script }), ...(unit !== undefined && { unit }) };
}

export function readScript(host: Host, pid: number, name: string): string | undefined {
  if (!INTERPRETER.test(name)) return undefined;
  return scriptOf((host.tryText(`/proc/${pid}/cmdline`) ?? '').split('\0').slice(1));
}

/** Reads only the first operand, because later ones are arguments of the script. */
export function scriptOf(words: readonly string[]): string | undefined {
  const at = words.findIndex((word) => !word.startsWith('-'));
  const form = words[at - 1] === '-m' ? /^[\w.]{1,200}$/ : SCRIPT;
  return form.exec(words[at] ?? '')?.[0];
}
