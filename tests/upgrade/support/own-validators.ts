import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { cliJson, parseOutput, startProgram } from './processes';

/** Errors by sample ID. */
export interface Refusals {
  /** By the program that runs the file. */
  readonly load: Readonly<Record<string, string>>;
  /** By the server, for a pack file that it only deploys. */
  readonly push: Readonly<Record<string, string>>;
}

/** The validators that no command runs on many files, at each path that they have had. */
const MODULES = {
  pushed: [
    'common/packs/validate-text.ts',
    'server/packs/validate-text.ts',
    'server/packs/check-text.ts',
  ],
  alerting: ['server/provisioning/config-file.ts', 'server/alerting/provisioning/config-file.ts'],
  config: ['agent/config/load-config.ts'],
  handlers: ['agent/packs/handler-loader.ts'],
};

const DRIVER = `
import { readFileSync } from 'node:fs';
process.chdir(process.argv[2]);
const refusals = { load: {}, push: {} };
for (const { id, path, text } of JSON.parse(readFileSync('samples.json', 'utf8'))) {
  const [root] = path.split('/');
  const isHandler = path.endsWith('.mjs');
  try {
    if (isHandler) {
      const file = { name: 'a', path, fingerprint: '', load: () => import(process.cwd() + '/' + path) };
      const pack = { name: id, parameters: [], templates: [], handlers: [file] };
      const [{ fault }] = await handlers.loadHandlers({ packs: [pack] });
      if (fault) throw new Error(fault);
    } else if (root === 'agent') {
      const environment = { opsbro: { DATA: process.cwd() } };
      config.loadConfig({ environment, flags: { config: path }, currentDirectory: '.', packsDirectory: '.' });
    } else if (root === 'alerting') alerting.readConfigFile({ path, text, secrets: {} });
    else (pushed.validateText ?? pushed.checkText)({ path: path.slice(root.length + 1), text }, 'global');
  } catch (error) {
    refusals[root === 'packs' && !isHandler ? 'push' : 'load'][id] = error.message;
  }
}
console.log(JSON.stringify(refusals));
`;

/** Validates the samples in a directory with an installation's own code. */
export async function refusalsOf(installation: string, directory: string): Promise<Refusals> {
  const args = [await buildDriver(installation, directory), directory];
  const { output, exited } = startProgram(args);
  const refusals = parseOutput(args, { code: await exited, ...output });
  const { faults } = await cliJson(
    installation,
    ['packs', 'check', '--folder', join(directory, 'packs')],
    { OPSBRO_DATA: directory },
  );
  for (const fault of faults) {
    const [id] = /sample-\d+/.exec(fault) ?? [];
    if (id === undefined)
      throw new Error(`${installation} reported an error of no sample: ${fault}`);
    refusals.load[id] = fault;
  }
  return refusals;
}

async function buildDriver(installation: string, directory: string): Promise<string> {
  const imports = Object.entries(MODULES).flatMap(([name, paths]) => {
    const path = paths.find((each) => existsSync(join(installation, each)));
    return path === undefined ? [] : [`import * as ${name} from './${path}';`];
  });
  const outfile = join(directory, `${basename(installation)}.mjs`);
  await build({
    stdin: { contents: imports.join('\n') + DRIVER, resolveDir: installation },
    banner: {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
    },
    tsconfig: join(installation, 'tsconfig.json'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'error',
    outfile,
  });
  return outfile;
}
