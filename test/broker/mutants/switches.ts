import ts from 'typescript'
import type {Kind, Mutant} from './spots.ts'

/**
 * What all mutants of one program share: `globalThis.$mutants`. A program holds every one of them, so that it is built
 * once, and does what its sources say as long as none is in force.
 */
export interface Switches {
  /** The number of the mutant that is in force; 0: none. */
  on: number
  /** By number: was its spot reached? */
  reached: Uint8Array
  /** By number: how often the mutant would have decided otherwise there. */
  differs: Uint32Array
}

declare global {
  var $mutants: Switches | undefined
}

/** The beginning of such a program; `mutants` is how many it has. */
export function preamble(mutants: number): string {
  const n = mutants + 1
  return `const $m = globalThis.$mutants ??= {on: 0, reached: new Uint8Array(${n}), differs: new Uint32Array(${n})};`
}

/** The same module, in which each of these mutants can be put in force by its number. */
export function withSwitches(source: string, numbered: ReadonlyArray<{mutant: Mutant; number: number}>): string {
  const tree = ts.createSourceFile('module.ts', source, ts.ScriptTarget.Latest, true)
  const byPlace = new Map(numbered.map(({mutant, number}) => [placeOf(mutant.kind, mutant.at), {mutant, number}]))
  /** Each spot has a function of its own, which the compiler of JavaScript then fits to what is compared there. */
  const functions: string[] = []

  const as = (kind: Kind, node: ts.Node): {mutant: Mutant; number: number} | undefined =>
    byPlace.get(placeOf(kind, [node.getStart(tree), node.end]))

  /** A node as it is, but for the spots in it. */
  const inside = (node: ts.Node): string => {
    let out = ''
    let at = node.getStart(tree)
    ts.forEachChild(node, child => {
      const start = child.getStart(tree)
      out += source.slice(at, start) + rendered(child)
      at = child.end
    })
    return out + source.slice(at, node.end)
  }

  const rendered = (node: ts.Node): string => {
    if (ts.isBinaryExpression(node)) {
      const {left, operatorToken, right} = node
      const compared = as('compare', node)
      if (compared) {
        const {mutant, number} = compared
        functions.push(comparing(number, operatorToken.getText(tree), mutant.text))
        return `$${number}((${rendered(left)}\n), (${rendered(right)}\n))`
      }
      const stepped = as('step', node)
      if (stepped) {
        const {number} = stepped
        functions.push(
          `function $${number}(l) { ${seen(number)} return $m.on === ${number} ? l : l ${operatorToken.getText(tree)} 1 }`,
        )
        return `$${number}((${rendered(left)}\n))`
      }
    }
    if (ts.isIfStatement(node)) {
      const guard = as('guard', node)
      if (guard) {
        const {number} = guard
        functions.push(
          `function $${number}(is) { $m.reached[${number}] = 1; if (is) $m.differs[${number}]++; return is }`,
        )
        return `if ($m.on !== ${number} && $${number}((${rendered(node.expression)}\n))) ${rendered(node.thenStatement)}`
      }
    }
    return ts.isExpressionStatement(node) ? statement(node) : inside(node)
  }

  const statement = (node: ts.ExpressionStatement): string => {
    const others: string[] = []
    // What changed places with the statement before it is already done.
    const siblings: readonly ts.Statement[] =
      ts.isBlock(node.parent) || ts.isCaseOrDefaultClause(node.parent) ? node.parent.statements : []
    const before = siblings[siblings.indexOf(node) - 1]
    const moved = before && as('order', before)
    if (moved) others.push(`if ($m.on === ${moved.number}) {}`)
    const kinds: readonly Kind[] = ['order', 'await', 'sync']
    for (const kind of kinds) {
      const here = as(kind, node)
      if (!here) continue
      const {number, mutant} = here
      functions.push(`function $${number}() { ${seen(number)} return $m.on === ${number} }`)
      // An `await` loses its word alone.
      const text = kind === 'await' ? mutant.text + source.slice(mutant.to, node.end) : mutant.text
      others.push(`if ($${number}()) {${text}\n}`)
    }
    return others.length === 0 ? inside(node) : `{${others.join(' else ')} else {${inside(node)}\n}}`
  }

  return `${inside(tree)}\n${functions.join('\n')}\n`
}

function placeOf(kind: Kind, [from, to]: Mutant['at']): string {
  return `${kind} ${from} ${to}`
}

function seen(number: number): string {
  return `$m.reached[${number}] = 1; $m.differs[${number}]++;`
}

function comparing(number: number, operator: string, turned: string): string {
  return `function $${number}(l, r) {
  $m.reached[${number}] = 1
  const is = l ${operator} r
  if (is === (l ${turned} r)) return is
  $m.differs[${number}]++
  return $m.on === ${number} ? !is : is
}`
}
