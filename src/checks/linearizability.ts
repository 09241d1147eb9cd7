// Linearizability of one register, by Wing and Gong's search with Lowe's cache of visited states.

/** `null`: absent, as the register is at first. */
export type Value = string | null

/** A read has `reads`, a write has `writes`, and a compare-and-set has both. */
export interface RegisterOperation {
  startMs: number
  /** Infinity: the outcome is unknown, so it takes effect at any later time, or never. */
  endMs: number
  reads?: Value
  writes?: Value
  /** For a compare-and-set that failed: the value that the register did not have. */
  differsFrom?: Value
  /** For a fault that may lose writes: it leaves the value as it is, or sets one of these. */
  restores?: readonly Value[]
}

/** Searches take the states that they visit from it. */
export interface SearchBudget {
  states: number
}

/** For one search. This bounds its memory. */
export const STATES_MAX = 200_000

interface State {
  /** One bit for each operation that has taken effect. */
  done: bigint
  value: Value
}

/** Undefined: the search has reached `STATES_MAX`, or the end of the budget. */
export function isLinearizable(history: readonly RegisterOperation[], budget: SearchBudget): boolean | undefined {
  const operations = history.filter(one => one.endMs !== Infinity || mayBeObserved(one, history))
  const visited = new Set<string>()
  const stack: State[] = [{done: 0n, value: null}]
  for (let state = stack.pop(); state; state = stack.pop()) {
    const next = successors(operations, state)
    if (next === 'complete') return true
    for (const one of next) {
      const id = `${one.done.toString(32)} ${JSON.stringify(one.value)}`
      if (visited.has(id)) continue
      // A search that never backtracks costs nothing, so the budget does not limit the length of a run.
      if (visited.size >= STATES_MAX || (visited.size > operations.length && --budget.states < 0)) return undefined
      visited.add(id)
      stack.push(one)
    }
  }
  return false
}

function successors(operations: readonly RegisterOperation[], {done, value}: State): State[] | 'complete' {
  const pending = [...operations.keys()].filter(at => !((done >> BigInt(at)) & 1n))
  const firstEndMs = pending.reduce((first, at) => Math.min(first, operations[at].endMs), Infinity)
  if (firstEndMs === Infinity) return 'complete'
  const enabled = pending.filter(at => operations[at].startMs <= firstEndMs && accepts(operations[at], value))
  const mark = (bits: bigint, at: number): bigint => bits | (1n << BigInt(at))
  // A read changes nothing, so it never helps to postpone it.
  const reads = enabled.filter(at => operations[at].writes === undefined && !operations[at].restores)
  if (reads.length > 0) return [{done: reads.reduce(mark, done), value}]
  return enabled.reverse().flatMap(at => {
    const {restores, writes} = operations[at]
    return (restores ? [...restores, value] : [writes as Value]).map(next => ({done: mark(done, at), value: next}))
  })
}

function accepts({reads, differsFrom}: RegisterOperation, value: Value): boolean {
  return (reads === undefined || reads === value) && differsFrom !== value
}

/** Could another operation have seen what this one writes? If not, a linearizable history stays so without it. */
function mayBeObserved(write: RegisterOperation, history: readonly RegisterOperation[]): boolean {
  const {writes, startMs} = write
  const observes = (other: RegisterOperation): boolean => other.reads !== undefined || other.differsFrom !== undefined
  return (
    writes !== undefined &&
    history.some(other => other !== write && other.endMs >= startMs && observes(other) && accepts(other, writes))
  )
}

/**
 * Reduces a history that is not linearizable to a few operations that prove it. No step could make a linearizable
 * history fail: it drops an operation that no other can have observed, or the condition of a compare-and-set.
 */
export function counterexample<T extends RegisterOperation>(history: readonly T[], budget: SearchBudget): T[] {
  let kept = history.toSorted((a, b) => a.startMs - b.startMs)
  for (let before: T[] | undefined; before !== kept; ) {
    before = kept
    for (const operation of before.toReversed())
      kept = weakenings(kept, operation).find(weaker => isLinearizable(weaker, budget) === false) ?? kept
  }
  return kept
}

function weakenings<T extends RegisterOperation>(history: readonly T[], operation: T): T[][] {
  const at = history.indexOf(operation)
  const isConditional = operation.reads !== undefined && operation.writes !== undefined
  return [
    ...(mayBeObserved(operation, history) ? [] : [history.toSpliced(at, 1)]),
    ...(isConditional ? [history.with(at, {...operation, reads: undefined})] : []),
  ]
}
