import { InvalidArgumentError } from 'commander';

/** Returns a parser for an option that takes an integer from 1 to `max`. */
export function integerUpTo(max: number): (text: string) => number {
  return (text) => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`Expected an integer from 1 to ${max}.`);
  };
}
