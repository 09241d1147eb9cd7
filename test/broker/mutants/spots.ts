import {createHash} from 'node:crypto'
import ts from 'typescript'

/** One change at one spot of a module: `text` takes the place of the characters `from` … `to - 1`. */
export interface Mutant {
  /** Relative to the project. */
  file: string
  /** From 1. */
  line: number
  from: number
  to: number
  text: string
  /** The change in words. */
  change: string
  /** The line of the source in which the change begins. */
  code: string
  /** How many mutants of its file with the same change and code were found before it. */
  nth: number
  kind: Kind
  /** Where the expression or statement lies that it changes. */
  at: Range
}

/** A mutant in a list. It is known again by its line of code, wherever in the file that is now. */
export interface Named extends Pick<Mutant, 'file' | 'code' | 'change'> {
  /** Which ones are meant, from 0, where its file has several with the same code and change; absent: the first. */
  nths?: readonly number[]
}

export function listedIn<N extends Named>(list: readonly N[], {change, code, file, nth}: Mutant): N | undefined {
  return list.find(
    one => one.file === file && one.code === code && one.change === change && (one.nths ?? [0]).includes(nth),
  )
}

/** The characters `from` … `to - 1`. */
export type Range = readonly [from: number, to: number]

/** `compare`, `step` and `guard` change what an expression gives, the others what a statement does. */
export type Kind = 'compare' | 'step' | 'guard' | 'await' | 'sync' | 'order'

const TURNED = new Map<ts.SyntaxKind, string>([
  [ts.SyntaxKind.LessThanToken, '<='],
  [ts.SyntaxKind.LessThanEqualsToken, '<'],
  [ts.SyntaxKind.GreaterThanToken, '>='],
  [ts.SyntaxKind.GreaterThanEqualsToken, '>'],
  [ts.SyntaxKind.EqualsEqualsEqualsToken, '!=='],
  [ts.SyntaxKind.ExclamationEqualsEqualsToken, '==='],
])

/** Calls that only say or assert something. What is changed there changes no behaviour of a sound broker. */
const SAYS = new Set(['invariant', 'info', 'debug', 'warn', 'error', 'log', 'say'])
const SYNCS = new Set(['sync', 'syncDir'])

/** Every change that can be made in a module, in the order of the file. */
export function mutantsOf(file: string, source: string): Mutant[] {
  const tree = ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true)
  const lines = source.split('\n')
  const found: Mutant[] = []
  const add = (kind: Kind, node: ts.Node, [from, to]: Range, text: string, change: string): void => {
    const {line} = tree.getLineAndCharacterOfPosition(from)
    const at: Range = [node.getStart(tree), node.end]
    const code = lines[line].trim()
    const nth = found.filter(other => other.code === code && other.change === change).length
    found.push({file, line: line + 1, from, to, text, change, code, nth, kind, at})
  }
  /** Tells two spots of one line apart. */
  const beside = (left: ts.Expression): string => ` after ${left.getText(tree).replace(/\s+/g, ' ').slice(-30)}`
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node) || ts.isImportDeclaration(node) || ts.isThrowStatement(node) || says(node)) return
    if (ts.isBinaryExpression(node)) {
      const {left, operatorToken: operator, right} = node
      const turned = TURNED.get(operator.kind)
      if (turned)
        add(
          'compare',
          node,
          [operator.getStart(tree), operator.end],
          turned,
          `${operator.getText(tree)} becomes ${turned}${beside(left)}`,
        )
      const isStep = operator.kind === ts.SyntaxKind.PlusToken || operator.kind === ts.SyntaxKind.MinusToken
      if (isStep && ts.isNumericLiteral(right) && right.text === '1')
        add('step', node, [left.end, right.end], '', `${operator.getText(tree)} 1 is dropped${beside(left)}`)
    }
    if (ts.isIfStatement(node) && !node.elseStatement && leaves(node.thenStatement))
      add('guard', node, [node.getStart(tree), node.end], ';', 'the guard is taken out')
    if (ts.isExpressionStatement(node) && ts.isAwaitExpression(node.expression)) {
      const {expression: awaited} = node.expression
      const word: Range = [node.getStart(tree), awaited.getStart(tree)]
      add('await', node, word, 'void ', 'nobody awaits it')
      if (ts.isCallExpression(awaited) && SYNCS.has(nameOf(awaited)))
        add('sync', node, [node.getStart(tree), node.end], ';', 'the sync is left out')
    }
    if (ts.isBlock(node) || ts.isCaseOrDefaultClause(node))
      for (const [i, second] of node.statements.entries()) {
        const first = node.statements[i - 1]
        if (!first || !mayMatter(first, second)) continue
        const [a, b] = [first.getText(tree), second.getText(tree)]
        add('order', first, [first.getStart(tree), second.end], `${b}\n${a}`, 'it comes after the next statement')
      }
    ts.forEachChild(node, visit)
  }
  visit(tree)
  return found.sort((a, b) => a.from - b.from)
}

/** Does the order of the two matter at all? Without a call, they only matter to each other by what they write. */
function mayMatter(first: ts.Statement, second: ts.Statement): boolean {
  if (!ts.isExpressionStatement(first) || !ts.isExpressionStatement(second) || says(first) || says(second)) return false
  return callsSomething(first) || callsSomething(second)
}

function callsSomething(node: ts.Node): boolean {
  return ts.isCallExpression(node) || ts.isNewExpression(node) || (ts.forEachChild(node, callsSomething) ?? false)
}

/** Is this a guard's branch: nothing but a way out? */
function leaves(branch: ts.Statement): boolean {
  if (ts.isBlock(branch)) return branch.statements.length === 1 && leaves(branch.statements[0])
  return (
    ts.isReturnStatement(branch) ||
    ts.isContinueStatement(branch) ||
    ts.isBreakStatement(branch) ||
    ts.isThrowStatement(branch)
  )
}

function says(node: ts.Node): boolean {
  if (ts.isExpressionStatement(node)) return says(node.expression)
  return ts.isCallExpression(node) && SAYS.has(nameOf(node))
}

function nameOf({expression}: ts.CallExpression): string {
  if (ts.isIdentifier(expression)) return expression.text
  return ts.isPropertyAccessExpression(expression) ? expression.name.text.replace(/^#/, '') : ''
}

export function mutated(source: string, {from, to, text}: Mutant): string {
  return source.slice(0, from) + text + source.slice(to)
}

/** The same for as long as its own line stays as it is, whatever happens to the others. */
export function keyOf({change, code, file, nth}: Mutant): string {
  return `${file} ${change}: ${code} #${nth}`
}

/** All of them in an order that the seed decides. Two mutants keep their order when others come or go. */
export function drawn(mutants: readonly Mutant[], seed: string): Mutant[] {
  const lots = mutants.map(mutant => ({
    mutant,
    lot: createHash('sha256')
      .update(`${seed} ${keyOf(mutant)}`)
      .digest(),
  }))
  return lots.sort((a, b) => Buffer.compare(a.lot, b.lot)).map(({mutant}) => mutant)
}
