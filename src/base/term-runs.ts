import type {Index, Term} from './ids.ts'

/** Both ends are included. */
export interface IndexRange {
  from: Index
  to: Index
}

/** Consecutive entries of one term. For Kafka: consecutive offsets of one leader epoch. */
export interface TermRun extends IndexRange {
  term: Term
}

export function lengthOf({from, to}: IndexRange): number {
  return to - from + 1
}

export function includes({from, to}: IndexRange, index: Index): boolean {
  return from <= index && index <= to
}

/** As in Raft, the new entries replace all entries from their first index on. */
export function appendRun(runs: TermRun[], {from, to, term}: TermRun): void {
  while (runs.length > 0 && runs[runs.length - 1].from >= from) runs.pop()
  const last = runs.at(-1)
  if (last) last.to = Math.min(last.to, from - 1)
  if (last?.term === term && last.to === from - 1) last.to = to
  else runs.push({from, to, term})
}

/** Undefined if there is no entry at this index. */
export function termAt(runs: readonly TermRun[], index: Index): Term | undefined {
  let [low, high] = [0, runs.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (runs[middle].to < index) low = middle + 1
    else high = middle
  }
  return runs[low]?.from <= index ? runs[low].term : undefined
}
