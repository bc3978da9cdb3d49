import type { Node } from 'typescript/ast';
import type { Source } from './source';
import { idOf, type Trial } from './trial';
import { Unknown } from './unknown';

/** The variables of one function call, by declaration. The outermost scope has the modules' constants. */
export class Scope {
  readonly source: Source;
  readonly trial: Trial;
  readonly variables = new Map<Node, unknown>();
  readonly parent: Scope | undefined;
  /** The value of `this`. */
  readonly self: object | undefined;

  constructor({ source, trial }: Pick<Scope, 'source' | 'trial'>, parent?: Scope, self?: object) {
    this.source = source;
    this.trial = trial;
    this.parent = parent;
    this.self = self ?? parent?.self;
  }

  child(self?: object): Scope {
    return new Scope(this, this, self);
  }

  get root(): Scope {
    return this.parent?.root ?? this;
  }

  ownerOf(declaration: Node): Scope | undefined {
    return this.variables.has(declaration) ? this : this.parent?.ownerOf(declaration);
  }

  /** The unknown value of an expression or a name. */
  unknown(node: Node, name: string = `#${idOf(node)}`, origin: Node = node): Unknown {
    return new Unknown(name, origin, () => this.source.typeOf(node));
  }
}
