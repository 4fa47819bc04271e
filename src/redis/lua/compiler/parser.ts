import { chainLinksMax, listItemsMax, localsMax, syntaxLevelsMax } from '../limits.ts';
import { untilZero } from '../runtime/values.ts';
import { Lexer, SyntaxFailure, type Token } from './lexer.ts';
import {
  type Assignment,
  appendedVariable,
  type Block,
  type Constant,
  type Expression,
  type Field,
  type FunctionBody,
  type Statement,
  type Target,
  type Variable,
} from './syntax.ts';

/** How tightly each binary operator binds to its left and to its right. */
const priorities = new Map<string, readonly [number, number]>([
  ['or', [1, 1]],
  ['and', [2, 2]],
  ...['<', '>', '<=', '>=', '~=', '=='].map((operator) => [operator, [3, 3]] as const),
  ['..', [5, 4]],
  ...['+', '-'].map((operator) => [operator, [6, 6]] as const),
  ...['*', '/', '%'].map((operator) => [operator, [7, 7]] as const),
  ['^', [10, 9]],
]);
const unaryPriority = 8;
const blockEnds = new Set(['else', 'elseif', 'end', 'until', '<eof>']);
const argumentStarts = new Set(['(', '{', '<string>']);

interface FunctionScope {
  readonly outer: FunctionScope | undefined;
  readonly level: number;
  readonly line: number;
  readonly locals: Variable[];
  isVararg: boolean;
  usesVararg: boolean;
  loops: number;
}

function constant(value: Constant): Expression {
  return { kind: 'constant', value };
}

function newScope(outer: FunctionScope | undefined, line: number): FunctionScope {
  const level = outer === undefined ? 0 : outer.level + 1;
  return { outer, level, line, locals: [], isVararg: outer === undefined, usesVararg: false, loops: 0 };
}

/** Parses a chunk and resolves its names. Throws a `SyntaxFailure` with the message of Lua 5.1. */
export function parse(source: string): FunctionBody {
  return new Parser(source).chunk();
}

class Parser {
  private readonly lexer: Lexer;
  private token: Token;
  private ahead: Token | undefined;
  /** The line of the last consumed token. Lua reports it for most errors at run time. */
  private lastLine = 1;
  private scope = newScope(undefined, 0);
  /** The variables in scope by name, the innermost last. */
  private readonly visible = new Map<string, Variable[]>();
  private variableCount = 0;
  private levels = 0;
  private links = 0;

  constructor(source: string) {
    this.lexer = new Lexer(source);
    this.token = this.lexer.next();
  }

  chunk(): FunctionBody {
    const body = this.block();
    this.expect('<eof>');
    return { kind: 'function', parameters: [], isVararg: true, argTable: undefined, body };
  }

  private advance(): Token {
    const { token } = this;
    this.lastLine = token.line;
    this.token = this.ahead ?? this.lexer.next();
    this.ahead = undefined;
    return token;
  }

  private fail(message: string): never {
    const { line, type, text } = this.token;
    throw new SyntaxFailure(line, type === '\0' ? message : `${message} near '${untilZero(text)}'`);
  }

  private is(type: string): boolean {
    return this.token.type === type;
  }

  private accept(type: string): boolean {
    if (!this.is(type)) return false;
    this.advance();
    return true;
  }

  private expect(type: string): Token {
    return this.is(type) ? this.advance() : this.fail(`'${type}' expected`);
  }

  private close(type: string, opening: Token): void {
    if (this.is(type) || opening.line === this.token.line) this.expect(type);
    else this.fail(`'${type}' expected (to close '${opening.type}' at line ${opening.line})`);
  }

  private name(): string {
    return this.expect('<name>').text;
  }

  private link(): void {
    if (++this.links > chainLinksMax) this.fail('function or expression too complex');
  }

  private nested<T>(parseInner: () => T): T {
    const { links } = this;
    if (++this.levels > syntaxLevelsMax) throw new SyntaxFailure(this.token.line, 'chunk has too many syntax levels');
    const inner = parseInner();
    this.levels--;
    this.links = links;
    return inner;
  }

  private list<T>(parseItem: () => T): T[] {
    const items = [parseItem()];
    while (this.accept(',')) items.push(parseItem());
    return items.length > listItemsMax ? this.fail('function or expression too complex') : items;
  }

  private declare(name: string): Variable {
    const { locals, level, line } = this.scope;
    if (locals.length >= localsMax) {
      const owner = level === 0 ? 'main function' : `function at line ${line}`;
      throw new SyntaxFailure(this.token.line, `${owner} has more than ${localsMax} local variables`);
    }

    const variable = { id: this.variableCount++, name, level, isAppendedTo: false, isUsed: false, isCaptured: false };
    locals.push(variable);
    if (!this.visible.has(name)) this.visible.set(name, []);
    this.visible.get(name)!.push(variable);
    return variable;
  }

  private resolve(name: string): Target {
    const variable = this.visible.get(name)?.at(-1);
    if (variable === undefined) return { kind: 'global', name, line: this.lastLine };
    const isUpvalue = variable.level !== this.scope.level;
    variable.isUsed = true;
    variable.isCaptured ||= isUpvalue;
    return { kind: 'local', variable, isUpvalue };
  }

  private scoped<T>(parseInner: () => T): T {
    const { locals } = this.scope;
    const count = locals.length;
    const inner = parseInner();
    for (const { name } of locals.splice(count)) this.visible.get(name)!.pop();
    return inner;
  }

  private block(): Block {
    return this.scoped(() => this.statements());
  }

  private statements(): Block {
    return this.nested(() => {
      const statements: Statement[] = [];
      for (let isLast = false; !isLast && !blockEnds.has(this.token.type); this.accept(';')) {
        isLast = this.is('return') || this.is('break');
        const { links } = this;
        statements.push(...(this.accept('local') ? this.local() : [this.statement()]));
        this.links = links;
      }
      return statements;
    });
  }

  private loopBody(): Block {
    this.scope.loops++;
    const body = this.statements();
    this.scope.loops--;
    return body;
  }

  private statement(): Statement {
    switch (this.token.type) {
      case 'if':
        return this.conditional(this.advance());
      case 'while':
        return this.scoped(() => this.whileLoop(this.advance()));
      case 'for':
        return this.scoped(() => this.forLoop(this.advance()));
      case 'repeat':
        return this.scoped(() => this.repeatLoop(this.advance()));
      case 'function':
        return this.namedFunction(this.advance());
      case 'do': {
        const opening = this.advance();
        const body = this.block();
        this.close('end', opening);
        return { kind: 'do', body };
      }
      case 'return':
        this.advance();
        return { kind: 'return', values: blockEnds.has(this.token.type) || this.is(';') ? [] : this.expressions() };
      case 'break':
        this.advance();
        return this.scope.loops > 0 ? { kind: 'break' } : this.fail('no loop to break');
      default:
        return this.callOrAssignment();
    }
  }

  private conditional(opening: Token): Statement {
    const branches: [Expression, Block][] = [];
    do {
      const condition = this.expression();
      this.expect('then');
      branches.push([condition, this.block()]);
    } while (this.accept('elseif'));

    const otherwise = this.accept('else') ? this.block() : [];
    this.close('end', opening);
    return { kind: 'if', branches, otherwise };
  }

  private whileLoop(opening: Token): Statement {
    const condition = this.expression();
    this.expect('do');
    const body = this.loopBody();
    this.close('end', opening);
    return { kind: 'while', condition, body };
  }

  private repeatLoop(opening: Token): Statement {
    const body = this.loopBody();
    this.close('until', opening);
    return { kind: 'repeat', condition: this.expression(), body };
  }

  private forLoop(opening: Token): Statement {
    const names = this.list(() => this.name());
    const isNumeric = names.length === 1 && this.accept('=');
    if (!isNumeric && !this.accept('in')) this.fail(names.length === 1 ? "'=' or 'in' expected" : "'in' expected");

    const firstLine = this.token.line;
    const values = isNumeric ? this.range() : this.expressions();
    this.expect('do');

    const line = isNumeric ? this.lastLine : firstLine;
    const variables = names.map((name) => this.declare(name));
    const body = this.loopBody();
    this.close('end', opening);
    return { kind: isNumeric ? 'numericFor' : 'genericFor', variables, values, body, line };
  }

  private range(): Expression[] {
    const start = this.expression();
    this.expect(',');
    return [start, this.expression(), this.accept(',') ? this.expression() : constant(1)];
  }

  private local(): Statement[] {
    if (this.is('function')) {
      const opening = this.advance();
      const variable = this.declare(this.name());
      const targets = [this.resolve(variable.name)];
      return [
        { kind: 'declare', variables: [variable], values: [] },
        { kind: 'assign', targets, values: [this.functionBody(opening, false)], line: opening.line },
      ];
    }
    const names = this.list(() => this.name());
    const values = this.accept('=') ? this.expressions() : [];
    return [{ kind: 'declare', variables: names.map((name) => this.declare(name)), values }];
  }

  private namedFunction(opening: Token): Statement {
    let target = this.resolve(this.name());
    let isMethod = false;
    while (!isMethod && (this.is('.') || this.is(':'))) {
      this.link();
      isMethod = this.advance().type === ':';
      target = { kind: 'index', object: target, key: constant(this.name()), line: this.lastLine };
    }
    return { kind: 'assign', targets: [target], values: [this.functionBody(opening, isMethod)], line: opening.line };
  }

  private functionBody(opening: Token, isMethod: boolean): FunctionBody {
    const scope = (this.scope = newScope(this.scope, opening.line));
    const parsed = this.scoped((): FunctionBody => {
      const parameters = isMethod ? [this.declare('self')] : [];
      this.expect('(');
      for (let hasMore = !this.is(')'); hasMore; hasMore = !scope.isVararg && this.accept(',')) {
        if (this.accept('...')) scope.isVararg = true;
        else if (this.is('<name>')) parameters.push(this.declare(this.name()));
        else this.fail("<name> or '...' expected");
      }

      const arg = scope.isVararg ? this.declare('arg') : undefined;
      this.expect(')');

      const body = this.statements();
      this.close('end', { ...opening, type: 'function' });
      if (arg === undefined || !scope.usesVararg) {
        return { kind: 'function', parameters, isVararg: scope.isVararg, argTable: arg, body };
      }

      const nilArg: Statement = { kind: 'declare', variables: [arg], values: [] };
      return { kind: 'function', parameters, isVararg: true, argTable: undefined, body: [nilArg, ...body] };
    });
    this.scope = scope.outer!;
    return parsed;
  }

  private callOrAssignment(): Statement {
    const start = this.suffixed();
    if (start.kind === 'call') return start;

    const targets = [this.target(start)];
    if (this.accept(',')) targets.push(...this.list(() => this.target(this.suffixed())));
    this.expect('=');

    const assignment: Assignment = { kind: 'assign', targets, values: this.expressions(), line: this.lastLine };
    const appended = appendedVariable(assignment);
    if (appended !== undefined) appended.isAppendedTo = true;
    return assignment;
  }

  private target(node: Expression): Target {
    return node.kind === 'local' || node.kind === 'global' || node.kind === 'index' ? node : this.fail('syntax error');
  }

  private expressions(): Expression[] {
    return this.list(() => this.expression());
  }

  private expression(limit = 0): Expression {
    return this.nested(() => {
      let left = this.operand();
      for (;;) {
        const priority = priorities.get(this.token.type);
        if (priority === undefined || priority[0] <= limit) return left;
        this.link();
        const operator = this.advance().type;
        left = { kind: 'binary', operator, left, right: this.expression(priority[1]), line: this.lastLine };
      }
    });
  }

  private operand(): Expression {
    switch (this.token.type) {
      case 'not':
      case '-':
      case '#': {
        const operator = this.advance().type;
        return { kind: 'unary', operator, operand: this.expression(unaryPriority), line: this.lastLine };
      }
      case '<number>':
      case '<string>':
      case 'nil':
        return constant(this.advance().value);
      case 'true':
      case 'false':
        return constant(this.advance().type === 'true');
      case '...':
        if (!this.scope.isVararg) this.fail("cannot use '...' outside a vararg function");
        this.scope.usesVararg = true;
        this.advance();
        return { kind: 'vararg' };
      case '{':
        return this.table();
      case 'function':
        this.advance();
        return this.functionBody(this.token, false);
      default:
        return this.suffixed();
    }
  }

  private prefix(): Expression {
    if (this.is('<name>')) return this.resolve(this.name());
    if (!this.is('(')) this.fail('unexpected symbol');
    const opening = this.advance();
    const inner = this.expression();
    this.close(')', opening);
    return { kind: 'parentheses', inner };
  }

  private suffixed(): Expression {
    for (let node = this.prefix(); ; this.link()) {
      if (this.accept('.')) node = { kind: 'index', object: node, key: constant(this.name()), line: this.lastLine };
      else if (this.is('[')) node = { kind: 'index', object: node, key: this.bracketed(), line: this.lastLine };
      else if (this.accept(':')) node = this.call(node, this.name());
      else if (argumentStarts.has(this.token.type)) node = this.call(node, undefined);
      else return node;
    }
  }

  private bracketed(): Expression {
    this.advance();
    const key = this.expression();
    this.expect(']');
    return key;
  }

  private call(callee: Expression, method: string | undefined): Expression {
    const { line, type } = this.token;
    if (!argumentStarts.has(type)) this.fail('function arguments expected');
    if (type !== '(') return { kind: 'call', callee, method, args: [this.operand()], line };

    if (line !== this.lastLine) this.fail('ambiguous syntax (function call x new statement)');
    const opening = this.advance();
    const args = this.is(')') ? [] : this.expressions();
    this.close(')', opening);
    return { kind: 'call', callee, method, args, line };
  }

  private table(): Expression {
    const opening = this.advance();
    const fields: Field[] = [];
    while (!this.is('}')) {
      let key: Expression | undefined;
      if (this.is('[')) key = this.bracketed();
      else if (this.is('<name>') && (this.ahead = this.lexer.next()).type === '=') key = constant(this.name());
      if (key !== undefined) this.expect('=');
      fields.push({ key, value: this.expression(), line: this.lastLine });
      if (!this.accept(',') && !this.accept(';')) break;
    }

    this.close('}', opening);
    return { kind: 'table', fields };
  }
}
