import { defineFunction } from '../define-function';

export const TIME_FUNCTIONS = [
  defineFunction({
    name: 'now',
    group: 'time',
    summary: 'The current Unix time in seconds, constant within one evaluation.',
    parameters: [],
    returns: 'an integer',
    examples: [['now()', '1767225600']],
    needs: 'chance',
    run: (_, { wallMs }) => Math.floor(wallMs / 1_000),
  }),
];
