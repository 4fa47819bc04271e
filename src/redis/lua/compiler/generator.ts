import type { Site } from '../runtime/run.ts';
import { Table } from '../runtime/table.ts';
import type { Value } from '../runtime/values.ts';
import {
  type Assignment,
  appendedVariable,
  type Binary,
  type Block,
  type Call,
  type Constant,
  type Expression,
  type Field,
  type ForLoop,
  type FunctionBody,
  type Statement,
  type Target,
  type Variable,
} from './syntax.ts';

const arithmetic = new Map(
  Object.entries({
    '+': 'add',
    '-': 'subtract',
    '*': 'multiply',
    '/': 'divide',
    '%': 'modulo',
    '^': 'power',
    '..': 'concat',
  }),
);
const comparisons = new Map(
  Object.entries({
    '<': 'isLess',
    '<=': 'isAtMost',
    '>': 'isGreater',
    '>=': 'isAtLeast',
    '==': 'isEqual',
    '~=': '!isEqual',
  }),
);
/** A cheaper block is charged by the block around it, whether it runs or not. */
const ownChargeSteps = 12;

/** The only way in which text of a script gets into generated code. */
function literal(value: Constant): string {
  if (typeof value === 'string') return JSON.stringify(value);
  return value === undefined ? 'void 0' : String(value);
}

function isMultiple(node: Expression | undefined): boolean {
  return node?.kind === 'call' || node?.kind === 'vararg';
}

function isShortConstant(node: Expression): boolean {
  return node.kind === 'constant' && (typeof node.value !== 'string' || node.value.length <= 64);
}

/** Returns the name that error messages give to an operand. */
function describe(node: Expression | undefined): string {
  if (node?.kind === 'parentheses') return describe(node.inner);
  if (node?.kind === 'local') return `${node.isUpvalue ? 'upvalue' : 'local'} '${node.variable.name}'`;
  if (node?.kind === 'global') return `global '${node.name}'`;
  if (node?.kind !== 'index') return '';
  return `field '${node.key.kind === 'constant' && typeof node.key.value === 'string' ? node.key.value : '?'}'`;
}

/** Rounds a size of a constructor up to four significant bits, as Lua's instruction format does. */
function roundedSize(size: number): number {
  return size < 16 ? size : 2 * roundedSize((size + 1) >> 1);
}

/**
 * Translates a syntax tree to JavaScript. Names in the output: `vN` is a local variable, `uN` is true while its string
 * is not charged for, `t` and `xN` are temporaries, `rest` is `...`, `S` holds the sites and `K` the library values.
 */
export class Generator {
  readonly sites: Site[] = [];
  readonly constants: Value[] = [];
  private readonly source: string;
  private readonly shortSource: string;
  private readonly globals: Table;
  private temporaries = 0;
  /** The steps of the current block so far. */
  private steps = 0;

  constructor(source: string, shortSource: string, globals: Table) {
    this.source = source;
    this.shortSource = shortSource;
    this.globals = globals;
    this.constants.push(globals);
  }

  function({ parameters, isVararg, argTable, body }: FunctionBody): string {
    const names = [...parameters.map(({ id }) => `v${id}`), ...(isVararg ? ['...rest'] : [])];
    const code = this.charged(() => this.statements(body), true);
    const arg = argTable?.isUsed ? this.declare(argTable, 'argTable(rest)') : '';
    return `((${names})=>{let t;${parameters.map((one) => this.afterDeclaration(one)).join('')}${arg}${code}return none})`;
  }

  private site(line: number, left = '', right = '', isTailCall = false): string {
    const where = `${this.shortSource}:${line}: `;
    return `S[${this.sites.push({ source: this.source, line, where, left, right, isTailCall }) - 1}]`;
  }

  private temporary(): string {
    return `x${this.temporaries++}`;
  }

  private charged(generate: () => string, isAlways: boolean): string {
    const outer = this.steps;
    this.steps = 2;

    const code = generate();
    const { steps } = this;
    const isOwn = isAlways || steps >= ownChargeSteps;
    this.steps = isOwn ? outer : outer + steps;
    return isOwn ? `if((run.fuel-=${steps})<0)poll();${code}` : code;
  }

  private statements(block: Block): string {
    return block.map((statement) => this.statement(statement)).join('\n');
  }

  private block(block: Block): string {
    return `{${this.charged(() => this.statements(block), false)}}`;
  }

  private statement(node: Statement): string {
    this.steps++;
    switch (node.kind) {
      case 'call':
        return `${this.call(node, false)};`;
      case 'assign':
        return this.assignment(node);
      case 'declare':
        return this.bind(node.values, node.variables.length, (at, code) => this.declare(node.variables[at]!, code));
      case 'do':
        return this.block(node.body);
      case 'while':
        return `for(;;){${this.charged(() => `if(!${this.test(node.condition)})break;${this.statements(node.body)}`, true)}}`;
      case 'repeat':
        return `for(;;){${this.charged(() => `${this.statements(node.body)}if(${this.test(node.condition)})break;`, true)}}`;
      case 'numericFor':
        return this.numericFor(node);
      case 'genericFor':
        return this.genericFor(node);
      case 'if':
        return this.conditional(node.branches, node.otherwise);
      case 'return':
        return `return ${this.results(node.values)};`;
      case 'break':
        return 'break;';
    }
  }

  /** A chain of `else if` would nest, and a long one would overflow the stack of the JavaScript parser. */
  private conditional(branches: readonly (readonly [Expression, Block])[], otherwise: Block): string {
    const parts = branches.map(([condition, body]) => [`if(${this.test(condition)})`, this.block(body)] as const);
    if (parts.length === 1) return `${parts[0]!.join('')}else${this.block(otherwise)}`;
    const label = this.temporary();
    return `${label}:{${parts.map(([test, body]) => `${test}{${body}break ${label}}`).join('')}${this.block(otherwise)}}`;
  }

  /** A captured variable lives on the heap. */
  private afterDeclaration({ id, isAppendedTo, isCaptured }: Variable): string {
    return (isAppendedTo ? `let u${id}=false;` : '') + (isCaptured ? 'allocate(24);' : '');
  }

  private declare(variable: Variable, code: string): string {
    return `let v${variable.id}=${code};${this.afterDeclaration(variable)}`;
  }

  /** Evaluates all `values` in order, and passes exactly `count` of them to `use`. */
  private bind(values: readonly Expression[], count: number, use: (at: number, code: string) => string): string {
    const expands = count > values.length && isMultiple(values.at(-1));
    const singles = expands ? values.length - 1 : values.length;
    const list = expands ? this.temporary() : '';
    let code = '';

    for (let at = 0; at < Math.max(count, singles); at++) {
      this.steps++;
      if (expands && at === singles) code += `const ${list}=${this.multiple(values[at]!)};`;
      if (at >= count) code += `t=${this.value(values[at]!)};`;
      else if (at < singles) code += use(at, this.value(values[at]!));
      else code += use(at, expands ? `${list}[${at - singles}]` : 'void 0');
    }

    return code;
  }

  private bindTemporaries(values: readonly Expression[], count: number): readonly [string, string[]] {
    const names = Array.from({ length: count }, () => this.temporary());
    return [this.bind(values, count, (at, code) => `let ${names[at]}=${code};`), names];
  }

  private assignment(node: Assignment): string {
    const { targets, values, line } = node;
    const appended = appendedVariable(node);
    if (appended !== undefined) {
      const { left, right, line: end } = values[0] as Binary;
      const site = this.site(end, describe(left), describe(right));
      return `v${appended.id}=append(v${appended.id},${this.value(right)},${site});u${appended.id}=true;`;
    }

    if (targets.length === 1 && values.length === 1) {
      return this.store(targets[0]!, line, (part) => this.value(part))(this.value(values[0]!));
    }

    let before = '';
    const hold = (part: Expression): string => {
      const name = this.temporary();
      before += `const ${name}=${this.value(part)};`;
      return name;
    };

    const stores = targets.map((target) => this.store(target, line, hold));
    const [evaluate, names] = this.bindTemporaries(values, targets.length);
    return `{${before}${evaluate}${stores
      .map((store, at) => store(names[at]!))
      .reverse()
      .join('')}}`;
  }

  private store(target: Target, line: number, evaluate: (part: Expression) => string): (code: string) => string {
    if (target.kind === 'local') return (code) => `v${target.variable.id}=${code};`;
    this.steps += 4;
    if (target.kind === 'global') return (code) => `setIndex(K[0],${literal(target.name)},${code},${this.site(line)});`;
    const place = `${evaluate(target.object)},${evaluate(target.key)}`;
    return (code) => `setIndex(${place},${code},${this.site(line, describe(target.object))});`;
  }

  private numericFor({ variables, values, body, line }: ForLoop): string {
    const [evaluate, names] = this.bindTemporaries(values, 3);
    const site = this.site(line);
    const roles = ['initial value', 'limit', 'step'];
    const checks = names.map((name, at) => `${name}=loopNumber(${name},"${roles[at]}",${site});`).join('');
    const [start, limit, step] = names;
    const i = this.temporary();
    const head = `let ${i}=${start}-${step}+${step};${step}>0?${i}<=${limit}:${i}>=${limit};${i}+=${step}`;
    const turn = this.charged(() => this.declare(variables[0]!, i) + this.statements(body), true);
    return `{${evaluate}${checks}for(${head}){${turn}}}`;
  }

  private genericFor({ variables, values, body, line }: ForLoop): string {
    const [evaluate, [iterator, state, control]] = this.bindTemporaries(values, 3);
    const list = this.temporary();
    const next = `const ${list}=all(call(${this.site(line, "iterator '(for generator)'")},${iterator},${state},${control}));`;
    const declared = variables.map((variable, at) => this.declare(variable, `${list}[${at}]`)).join('');

    const turn = this.charged(() => {
      this.steps += variables.length;
      return `${next}if((${control}=${list}[0])===void 0)break;${declared}${this.statements(body)}`;
    }, true);

    return `{${evaluate}for(;;){${turn}}}`;
  }

  private results(values: readonly Expression[]): string {
    const last = values.at(-1);
    if (last === undefined) return 'none';
    if (values.length > 1) return isMultiple(last) ? `counted([${this.spread(values)}])` : `[${this.spread(values)}]`;
    if (last.kind === 'call') return this.call(last, true);
    return last.kind === 'vararg' ? 'rest' : this.value(last);
  }

  /** Returns the items of an argument list or an array literal. Only the last node keeps all its values. */
  private spread(nodes: readonly Expression[]): string[] {
    return nodes.map((node, at) =>
      at === nodes.length - 1 && isMultiple(node) ? `...${this.multiple(node)}` : this.value(node),
    );
  }

  private multiple(node: Expression): string {
    return node.kind === 'call' ? `all(${this.call(node, false)})` : 'rest';
  }

  private call({ callee, method, args, line }: Call, isTail: boolean): string {
    const name = isTail && this.known(callee) === undefined ? 'tailCall' : 'call';
    if (method === undefined) {
      return `${name}(${[this.site(line, describe(callee), '', isTail), this.value(callee), ...this.spread(args)]})`;
    }
    const lookup = `index(t=${this.value(callee)},${literal(method)},${this.site(line, describe(callee))})`;
    return `${name}(${[this.site(line, `method '${method}'`, '', isTail), lookup, 't', ...this.spread(args)]})`;
  }

  /** Returns the value of a global or a library field that is the same in all runs. */
  private known(node: Expression): Value {
    if (node.kind === 'global')
      return node.name === 'KEYS' || node.name === 'ARGV' ? undefined : this.globals.get(node.name);
    if (node.kind !== 'index' || node.object.kind !== 'global' || !isShortConstant(node.key)) return undefined;

    const library = this.known(node.object);
    const key = node.key.kind === 'constant' ? node.key.value : undefined;
    return library instanceof Table && library !== this.globals && typeof key === 'string'
      ? library.get(key)
      : undefined;
  }

  private value(node: Expression): string {
    this.steps++;
    const known = this.known(node);
    if (known !== undefined) return `K[${this.constants.push(known) - 1}]`;
    switch (node.kind) {
      case 'constant':
        return literal(node.value);
      case 'vararg':
        return 'rest[0]';
      case 'parentheses':
        return this.value(node.inner);
      case 'local': {
        const { id, isAppendedTo } = node.variable;
        return isAppendedTo ? `(u${id}?(u${id}=false,settle(v${id})):v${id})` : `v${id}`;
      }
      case 'global':
        return `index(K[0],${literal(node.name)},${this.site(node.line)})`;
      case 'index':
        this.steps += 2;
        return `index(${this.value(node.object)},${this.value(node.key)},${this.site(node.line, describe(node.object))})`;
      case 'call':
        return `first(${this.call(node, false)})`;
      case 'function':
        return `(allocate(96),${this.function(node)})`;
      case 'table':
        return this.table(node.fields);
      case 'unary':
        return this.unary(node.operator, node.operand, node.line);
      case 'binary':
        return this.binary(node);
    }
  }

  private unary(operator: string, operand: Expression, line: number): string {
    if (operator === 'not') return `(!${this.test(operand)})`;

    const name = describe(operand);
    if (operator === '#') {
      // The length of an appended string is known without a copy.
      const code = this.value(operand);
      return `lengthOf(${operand.kind === 'local' ? `v${operand.variable.id}` : code},${this.site(line, name)})`;
    }

    if (operand.kind === 'constant' && typeof operand.value === 'number') return `(-${literal(operand.value)})`;
    return `negate(${this.value(operand)},0,${this.site(line, name, name)})`;
  }

  private binary({ operator, left, right, line }: Binary): string {
    const a = this.value(left);
    const b = this.value(right);
    if (operator === 'and') return `(isTrue(t=${a})?${b}:t)`;
    if (operator === 'or') return `(isTrue(t=${a})?t:${b})`;

    if ((operator === '==' || operator === '~=') && (isShortConstant(left) || isShortConstant(right))) {
      return `(${a}${operator === '==' ? '===' : '!=='}${b})`;
    }

    const name = arithmetic.get(operator) ?? comparisons.get(operator);
    return `(${name}(${a},${b},${this.site(line, describe(left), describe(right))}))`;
  }

  /** Returns a JavaScript boolean for a condition. */
  private test(node: Expression): string {
    if (node.kind === 'parentheses') return this.test(node.inner);
    if (node.kind === 'binary' && (node.operator === 'and' || node.operator === 'or')) {
      return `(${this.test(node.left)}${node.operator === 'and' ? '&&' : '||'}${this.test(node.right)})`;
    }
    return node.kind === 'binary' && comparisons.has(node.operator) ? this.value(node) : `isTrue(${this.value(node)})`;
  }

  private table(fields: readonly Field[]): string {
    const items = fields.filter(({ key }) => key === undefined).map(({ value }) => value);
    const isOpen = fields.at(-1)?.key === undefined && isMultiple(items.at(-1));
    const size = roundedSize(items.length - (isOpen ? 1 : 0));
    if (items.length === fields.length) return `newList([${this.spread(items)}],${size})`;

    const codes = fields.map(({ key, value, line }, at) => {
      if (key !== undefined) return `${this.site(line)},${this.value(key)},${this.value(value)}`;
      return `void 0,void 0,${isOpen && at === fields.length - 1 ? this.multiple(value) : this.value(value)}`;
    });

    return `newTable([${codes}],${size},${roundedSize(fields.length - items.length)})`;
  }
}
