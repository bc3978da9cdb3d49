import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The licence texts of the packages in a bundle, which must accompany their code.
 * @param {readonly string[]} inputs POSIX paths of the bundled files
 */
export function bundledLicences(inputs) {
  const directories = new Set(
    inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []),
  );
  return [...directories].sort().map(licenceOf).join('\n');
}

/** @param {string} directory */
function licenceOf(directory) {
  /** @param {string} file */
  const read = (file) => readFileSync(join(directory, file), 'utf8');
  const { name, version, license } = JSON.parse(read('package.json'));
  const texts = readdirSync(directory).filter((file) => /^(licen[cs]e|notice)/i.test(file));
  return [`${name} ${version} (${license})\n`, ...texts.map(read)].join('\n');
}
