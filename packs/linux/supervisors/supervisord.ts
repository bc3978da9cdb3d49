import type { Host } from '@/agent/collectors/host';
import { fetchText } from '@/agent/collectors/network/fetch-text';
import { withControlSocket } from './control-socket';
import type { SupervisedProgram } from './supervised-program';

const REQUEST =
  '<?xml version="1.0"?><methodCall><methodName>supervisor.getAllProcessInfo</methodName><params/></methodCall>';

/** See "XML-RPC API Documentation" in the Supervisor manual. */
export async function askSupervisord(
  host: Host,
  pid: number,
  signal: AbortSignal,
): Promise<SupervisedProgram[]> {
  // It binds to a temporary name that ends in its PID, and then links the configured name.
  const pathOf = (bound: string): string | undefined => /^(.+)\.\d+$/.exec(bound)?.[1];
  const { status, text } = await withControlSocket(host, pid, pathOf, (socketPath) =>
    fetchText({
      url: 'http://localhost/RPC2',
      method: 'POST',
      headers: { 'content-type': 'text/xml', 'content-length': String(REQUEST.length) },
      body: REQUEST,
      socketPath,
      signal,
    }),
  );
  if (status !== 200) throw new Error(`Supervisor returned HTTP ${status}`);
  return parseProcessInfo(text);
}

/** @throws {Error} for a fault or a truncated response */
export function parseProcessInfo(xml: string): SupervisedProgram[] {
  if (!xml.includes('</array>')) throw new Error('Supervisor returned no list of programs');
  return xml
    .split('<struct>')
    .slice(1)
    .map((struct) => {
      const field = (key: string): string =>
        new RegExp(`<name>${key}</name>\\s*<value><\\w+>([^<]{0,100})`).exec(struct)?.[1] ?? '';
      const [group, own, state] = [field('group'), field('name'), field('statename')];
      const name = group === own ? own : `${group}:${own}`;
      if (state === 'RUNNING' || state === 'STARTING') return { name, pid: Number(field('pid')) };
      const hasFinished = state === 'EXITED' && field('spawnerr') === '';
      if (hasFinished || state.startsWith('STOP')) return { name };
      const cause = field('spawnerr') && ` (${field('spawnerr')})`;
      return { name, failure: `Supervisor reports ${state}${cause}` };
    });
}
