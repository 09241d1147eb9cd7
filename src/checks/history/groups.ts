import type {Offset} from '../../base/ids.ts'
import type {Operation} from '../evidence.ts'
import type {Anomalies} from './anomaly.ts'
import type {Columns} from './columns.ts'

/**
 * Checks a group's offset in one partition as a register: `commit` writes the register, and `committed` reads it. A
 * read must return the last commit that completed before the read began, or a concurrent commit. Once a value has been
 * read, only a later commit can replace the value.
 */
export function groupOffsets(c: Columns, ends: ReadonlyMap<string, Offset>, anomalies: Anomalies): void {
  for (const [name, places] of c.groups) {
    const key = name.slice(name.indexOf(' ') + 1)
    const commits = places.map(at => c.history[at]).filter(o => o.do === 'commit' && o.result !== 'fail')
    const done = commits
      .filter(o => o.result === 'ok' && o.endedAtMs !== undefined)
      .sort((a, b) => (a.endedAtMs as number) - (b.endedAtMs as number))
    const ended = new Map<Offset, number>()
    for (const o of commits)
      if (o.offset !== undefined) ended.set(o.offset, Math.max(ended.get(o.offset) ?? 0, endOf(o)))
    let complete = 0
    let last: Operation | undefined
    /** Was the previous response correct? */
    let right = true
    const wrong: Array<{o: Operation; response: Offset; before: Operation | undefined}> = []
    const questions = places
      .map(at => c.history[at])
      .filter(o => o.do === 'committed' && o.result === 'ok')
      .sort((a, b) => a.invokedAtMs - b.invokedAtMs)
    const responses = [...questions].sort((a, b) => (a.endedAtMs ?? 0) - (b.endedAtMs ?? 0))
    const refuted = new Set<Operation>()
    let reported: Operation | undefined
    let heard = 0
    for (const o of questions) {
      for (; complete < done.length && (done[complete].endedAtMs as number) < o.invokedAtMs; complete++)
        if (!last || done[complete].invokedAtMs > last.invokedAtMs) last = done[complete]
      const response = o.offset ?? -1
      right = allowed(response, o, last, commits)
      if (!right) {
        wrong.push({o, response, before: last})
        refuted.add(o)
      }
      for (; heard < responses.length && (responses[heard].endedAtMs ?? 0) < o.invokedAtMs; heard++)
        if (!refuted.has(responses[heard]) && !(reported && reported.invokedAtMs > responses[heard].invokedAtMs))
          reported = responses[heard]
      const earlier = reported?.offset ?? -1
      if (
        right &&
        reported &&
        earlier >= 0 &&
        earlier !== response &&
        (ended.get(response) ?? -1) < reported.invokedAtMs
      ) {
        const {number} = reported
        // If this response equals the last commit, then one of the two responses is stale, and nothing is lost. The
        // earlier response may be the stale one if the last commit has replaced its value.
        const current = last?.offset === response ? last : undefined
        const wasReplaced = current && commits.some(c => c.offset === earlier && c.invokedAtMs < current.invokedAtMs)
        anomalies.add(current ? 'stale-group-offset' : 'group-offset-regress', () => ({
          key,
          offset: response,
          facts: {consumerGroup: o.group, fetchedBefore: earlier},
          operations: [...(wasReplaced ? [current.number] : []), number, o.number],
        }))
      }
    }
    for (const {o, response: answer, before} of wrong) {
      const late = right && before !== undefined && (answer < 0 || commits.some(c => c.offset === answer))
      anomalies.add(late ? 'stale-group-offset' : 'group-offset-regress', () => ({
        key,
        offset: answer,
        facts: {consumerGroup: o.group, committed: before?.offset},
        operations: [...(before ? [before.number] : []), o.number],
      }))
    }
    const end = ends.get(key)
    const final = questions.at(-1)
    if (end !== undefined && final && (final.offset ?? -1) > end)
      anomalies.add('offset-beyond-log', () => ({
        key,
        offset: final.offset,
        facts: {consumerGroup: final.group, end},
        operations: [...commits.filter(o => o.offset === final.offset).slice(0, 1), final].map(o => o.number),
      }))
  }
}

function endOf({endedAtMs, result}: Operation): number {
  return result === 'ok' ? (endedAtMs ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY
}

function allowed(
  response: Offset,
  question: Operation,
  last: Operation | undefined,
  commits: readonly Operation[],
): boolean {
  if (last ? last.offset === response : response < 0) return true
  const until = question.endedAtMs ?? Number.POSITIVE_INFINITY
  for (let n = commits.length - 1; n >= 0; n--) {
    const o = commits[n]
    if (o.offset === response && o.invokedAtMs <= until && (!last || endOf(o) >= last.invokedAtMs)) return true
  }
  return false
}
