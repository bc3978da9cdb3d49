import { appendFile } from 'node:fs/promises';

export default {
  name: 'record',
  summary: 'Appends a line when a check changes state.',
  on: ['check'],
  if: ({ check, before }) => check.state !== before,
  async handle({ check, before }, { parameters, wallMs }) {
    const time = new Date(wallMs).toISOString();
    await appendFile(parameters.text('file'), `${time} ${check.id} ${before} -> ${check.state}\n`);
    return `recorded ${check.id}`;
  },
};
