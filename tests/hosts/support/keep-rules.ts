import { keepOnce } from './keep-once';

/** Runs one rule file once: `keep-rules.mjs <root> <data> <rules>`. */
const [, , root = '', dataDirectory = '', rules = ''] = process.argv;
process.stdout.write(JSON.stringify(await keepOnce(root, dataDirectory, rules)));
