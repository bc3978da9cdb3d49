import { mkdirSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { socketPath } from '@/agent/api/local/socket-path';
import type { ResultState } from '@/common/base/check-state';
import type { Launched } from './launched';
import { until } from './visitor';

const PACK = 'own';

/** A passive check on this host: the simplest way to cause a real problem. */
export class PassiveCheck {
  /** `own.backup` */
  readonly id: string;
  readonly #agentData: string;

  /** @param name of the check, in a local pack */
  constructor({ data }: Pick<Launched, 'data'>, name: string) {
    this.id = `${PACK}.${name}`;
    this.#agentData = join(data, 'agent');
    const directory = join(this.#agentData, 'packs/local', PACK);
    mkdirSync(join(directory, 'checks'), { recursive: true });
    writeFileSync(join(directory, 'pack.yaml'), `name: ${PACK}\nversion: 1.0.0\nsummary: Ours\n`);
    const check = `summary: The ${name}\npassive: true\nattempts: 1\n`;
    writeFileSync(join(directory, `checks/${name}.yaml`), check);
  }

  /** Submits a result like a local script. The agent may need to load the pack first. */
  async tell(state: ResultState, output = `told to be ${state}`): Promise<void> {
    await until(
      () => this.#post(state, output),
      (status) => status === 200,
    );
  }

  /** @returns the HTTP status from the agent */
  #post(state: ResultState, output: string): Promise<number> {
    const body = JSON.stringify({ state, output });
    const headers = {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(body),
    };
    const place = { socketPath: socketPath(this.#agentData), path: `/v1/checks/${this.id}/result` };
    return new Promise((resolve, reject) => {
      request({ ...place, method: 'POST', headers }, (answer) => {
        answer.resume();
        resolve(answer.statusCode ?? 0);
      })
        .on('error', reject)
        .end(body);
    });
  }
}
