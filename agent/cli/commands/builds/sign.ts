import { join } from 'node:path';
import { z } from 'zod';
import { buildFileLabel, SIGNED_BUILD_FILE } from '@/common/fleet/agent-build';
import { placeFile } from '@/common/node/place-file';
import { readSignedBuild, signBuild } from '@/common/node/signed-build';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { describeRelease } from '../../upgrade/release-files';
import { readSigningKey } from '../../upgrade/signing-key';

export default defineCommand({
  path: 'builds sign',
  summary: 'Sign the agent archives and packages of one version.',
  options: {
    keyFile: z
      .string()
      .meta({ placeholder: 'file', description: 'Private key from "opsbro builds keygen".' }),
    json: jsonOption,
  },
  arguments: { directory: z.string().describe('Directory with the release files.') },
  async run({ options, arguments: { directory }, out }) {
    const signer = readSigningKey(options.keyFile);
    const path = join(directory, SIGNED_BUILD_FILE);
    placeFile(path, signBuild(await describeRelease(directory), signer), 0o644);
    const build = readSignedBuild(directory);
    if (options.json) {
      out.json(build);
      return 0;
    }
    for (const file of build.files)
      out.line(`${file.sha256}  ${file.name} (${buildFileLabel(file)})`);
    out.line(`Signed these files of ${build.version} with ${build.publicKey} in ${path}.`);
    return 0;
  },
});
