import { z } from 'zod';
import { fingerprintOf } from '@/common/node/ed25519';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { createSigningKey } from '../../upgrade/signing-key';

export default defineCommand({
  path: 'builds keygen',
  summary: 'Create a key pair for signing agent builds.',
  options: { json: jsonOption },
  arguments: { file: z.string().describe('New file for the private key.') },
  async run({ options, arguments: { file }, out }) {
    const signer = createSigningKey(file);
    const publicKey = Buffer.from(signer.publicKey).toString('base64');
    if (options.json) {
      out.json({ publicKey, keyFingerprint: fingerprintOf(signer.publicKey) });
      return 0;
    }
    out.line(`Wrote the private key to ${file}. Do not store it on the server.`);
    out.line('To trust it, run on each host:');
    out.line(`  sudo opsbro agent allow --upgrade-key ${publicKey}`);
    return 0;
  },
});
