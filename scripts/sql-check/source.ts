import { relative } from 'node:path';
import {
  type CallExpression,
  isCallExpression,
  isIdentifier,
  isImportSpecifier,
  isPrivateIdentifier,
  isPropertyAccessExpression,
  isShorthandPropertyAssignment,
  type Node,
  type SourceFile,
} from 'typescript/ast';
import { API, type Checker, SymbolFlags, type Type } from 'typescript/sync';

/** Source files as the compiler sees them. Each question is a request to its process, so results are cached. */
export class Source implements Disposable {
  readonly files: readonly SourceFile[];
  readonly checker: Checker;
  readonly #api: API;
  readonly #own: ReadonlySet<SourceFile>;
  readonly #directory: string;
  readonly #declarations = new Map<Node, Node | undefined>();
  readonly #types = new Map<Node, Type>();

  /** @param paths relative to `directory`, which has the `tsconfig.json` */
  constructor(directory: string, paths: readonly string[]) {
    this.#directory = directory;
    this.#api = new API({ cwd: directory });
    const roots = paths.map((path) => `${directory}/${path}`);
    const { options } = this.#api.parseConfigFile(`${directory}/tsconfig.json`);
    const program = this.#api.createProgram(roots, options);
    this.checker = program.getProject().checker;
    this.files = roots.flatMap((root) => program.getSourceFile(root) ?? []);
    this.#own = new Set(this.files);
  }

  /** Follows imports. Globals have no declaration. */
  declarationOf(name: Node): Node | undefined {
    return this.#declarations.getOrInsertComputed(name, () => {
      const found = isShorthandPropertyAssignment(name.parent)
        ? this.checker.getShorthandAssignmentValueSymbol(name.parent)
        : this.checker.getSymbolAtLocation(name);
      const isImported = found !== undefined && (found.flags & SymbolFlags.Alias) !== 0;
      const symbol = isImported ? this.checker.getAliasedSymbol(found) : found;
      // A property of a mapped type, such as `Pick`, has no declaration of its own.
      const handle = symbol?.valueDeclaration ?? symbol?.declarations[0];
      return handle?.path.includes('/node_modules/') ? undefined : handle?.resolve();
    });
  }

  typeOf(node: Node): Type {
    return this.#types.getOrInsertComputed(node, () => this.checker.getTypeAtLocation(node));
  }

  /** @returns the calls of the function with this name; none if it is also passed as a value */
  callsOf(name: Node): CallExpression[] {
    const text = name.getText();
    const uses = this.files
      .filter((file) => file.text.includes(text))
      .flatMap((file) => descendants(file))
      .filter((node) => (isIdentifier(node) || isPrivateIdentifier(node)) && node.text === text)
      .filter((node) => node !== name && !isImportSpecifier(node.parent))
      .filter((node) => this.declarationOf(node) === name.parent)
      .map((node) => (isPropertyAccessExpression(node.parent) ? node.parent : node));
    const calls = uses.flatMap((use) =>
      isCallExpression(use.parent) && use.parent.expression === use ? [use.parent] : [],
    );
    return calls.length === uses.length ? calls : [];
  }

  /** Whether the node is in one of `files`, and not in a file that they import. */
  isOwn(node: Node): boolean {
    return this.#own.has(node.getSourceFile());
  }

  pathOf(node: Node): string {
    return relative(this.#directory, node.getSourceFile().fileName);
  }

  /** `server/fleet/nodes/node-store.ts:12` */
  placeOf(node: Node): string {
    const { line } = node.getSourceFile().getLineAndCharacterOfPosition(node.getStart());
    return `${this.pathOf(node)}:${line + 1}`;
  }

  [Symbol.dispose](): void {
    this.#api.close();
  }
}

/** The node and everything in it, in source order. */
export function descendants(node: Node, found: Node[] = []): Node[] {
  found.push(node);
  node.forEachChild((child) => void descendants(child, found));
  return found;
}

/** Innermost first. */
export function ancestors(node: Node): Node[] {
  return node.parent ? [node.parent, ...ancestors(node.parent)] : [];
}
