import { RELEASE_1, RELEASE_4, type Release } from '../paths';
import type { Behaviour } from './run-pack';

interface IntendedDifference {
  /** The name of the scenario. */
  readonly pack: string;
  /** The newest release with the former behaviour. */
  readonly lastRelease: Release;
  readonly reason: string;
  /** Derives the current behaviour from the former one. */
  readonly apply: (former: Behaviour) => Behaviour;
}

function replacing(from: string | RegExp, to: string): IntendedDifference['apply'] {
  return ({ files, commands }) => ({
    files,
    commands: commands.map((line) => line.replace(from, to)),
  });
}

/** The only ways in which a released pack may act differently now. Each must still occur. */
export const INTENDED_DIFFERENCES: readonly IntendedDifference[] = [
  {
    pack: 'two rules have the same command',
    lastRelease: RELEASE_4,
    reason: 'A command runs once, after all of its files, so it never reads half a change.',
    apply: ({ files, commands }) => ({ files, commands: commands.slice(1) }),
  },
  {
    pack: 'every rule type',
    lastRelease: RELEASE_1,
    reason: 'apt-get waits for its lock instead of failing.',
    apply: replacing(/(?= install -- )/, ' -o DPkg::Lock::Timeout=120'),
  },
  {
    pack: 'every rule type',
    lastRelease: RELEASE_4,
    reason: 'A package rule removes no other package without allow_removal. This is a correction.',
    apply: replacing('--yes --quiet', '$& -o APT::Get::AutomaticRemove=0 --no-remove'),
  },
  {
    pack: 'every rule type',
    lastRelease: RELEASE_4,
    reason:
      'A new user gets a home, which packs for 0.4.0 rely on, unless a rule creates that path.',
    apply: (former) => ({
      commands: replacing('useradd', '$& --create-home')(former).commands,
      files: {
        ...former.files,
        '/home/web-user': '1001:1001 755 directory',
        '/home/web-user/.profile': '1001:1001 644 # profile\n',
      },
    }),
  },
];
