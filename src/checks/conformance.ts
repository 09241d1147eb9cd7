// The verdict on the attempts at one test case of `verify conformance`. The expected responses are those of an
// undisturbed cluster. An attempt is repeated only if an election or an expired session was observed that explains its
// wrong response.
import {described} from './anomalies/index.ts'
import type {Evidence} from './evidence.ts'
import {fail, type Judgement, pass, unknown} from './verdict.ts'

export const RUNS_MAX = 3

export interface ConformanceRun {
  /** How many responses were right. */
  right: number
  /** The response that ended it; undefined: all were right. */
  wrong: string | undefined
  /** What was observed that explains the wrong response; undefined: nothing. */
  explained: string | undefined
}

export function judgeConformanceRuns(visits: readonly ConformanceRun[]): Judgement {
  const expected = "Apache Kafka's response to each request"
  const lines = visits.flatMap(({explained, wrong}, n) =>
    wrong === undefined ? [] : {label: `try ${n + 1}`, text: explained ? `${wrong} (${explained})` : wrong},
  )
  const unexplained = visits.find(visit => visit.wrong !== undefined && visit.explained === undefined)?.wrong
  if (unexplained !== undefined)
    return fail({
      expected,
      anomalies: [described('wrong-response', 'wrong result', unexplained)],
      because: 'no election or expired session was observed that explains it',
      lines: lines.length > 1 ? lines : [],
    })
  const good = visits.find(visit => visit.wrong === undefined)
  if (!good)
    return unknown({reason: 'undecided', expected, seen: lines[0].text, because: 'every attempt was disturbed', lines})
  const again = lines.length > 0 ? `, at attempt ${lines.length + 1}; before that ${lines[0].text}` : ''
  return pass({expected, seen: `${good.right} responses${again}`, lines, occasions: good.right})
}

/**
 * An election since `fromMs` that the test case did not cause, in a partition of `topic` or of an internal topic: a
 * follower timed out, or a leader lost its quorum, although no fault had ended the leader's process. A leadership
 * transfer shows neither.
 */
export function unplannedElection(
  {changes, faults}: Pick<Evidence, 'changes' | 'faults'>,
  topic: string,
  fromMs: number,
): string | undefined {
  const leaders = new Map<string, Evidence['changes'][number]>()
  for (const c of changes) {
    if (!c.group.startsWith('__') && !c.group.startsWith(topic)) continue
    const log = `${c.group} ${c.topicId}`
    const leader = leaders.get(log)
    if (c.role === 'leader') leaders.set(log, c)
    if (!leader || c.role === 'leader' || c.term !== leader.term || c.atMs < fromMs) continue
    const steppedDown = c.incarnation === leader.incarnation
    const wasEnded = faults.some(f => f.atMs <= c.atMs && f.ended?.includes(leader.incarnation))
    if ((steppedDown || c.role === 'pre-candidate') && !wasEnded)
      return `an election began in ${c.group} after term ${c.term}`
  }
  return undefined
}
