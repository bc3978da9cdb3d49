import { keepOnce } from './keep-once';

/** An agent that keeps one file of rules, once: `keep-rules.mjs <root> <data> <rules>`. */
const [, , root = '', dataDirectory = '', rules = ''] = process.argv;
process.stdout.write(JSON.stringify(await keepOnce(root, dataDirectory, rules)));
