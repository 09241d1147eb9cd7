// The comparisons of each started node with its disk. The supervisor has made them with `matchWithDisk`, and has kept
// no copy of the disk.

import {describeRecovery} from '../../base/contracts/describe-facts.ts'
import type {GroupName} from '../../base/ids.ts'
import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {described} from '../../checks/anomalies/index.ts'
import {lastingDamage} from '../../checks/damage.ts'
import type {Evidence} from '../../checks/evidence.ts'
import {fail, type Judgement, notApplicable, pass, unknown} from '../../checks/verdict.ts'
import type {BeforeAfter} from '../results.ts'
import type {Restart} from './replay.ts'

const LINES_MAX = 6
const EXPECTED = 'the recovered term, vote and commit index match what the disk held before the start'

/** A node whose files the user has damaged may recover anything. */
export function judgeRestarts(all: readonly Restart[], evidence: Pick<Evidence, 'faults' | 'starts'>): Judgement {
  const restarts = all.filter(({node, atMs}) => lastingDamage(evidence, node, atMs).length === 0)
  if (restarts.length === 0) return notApplicable('no node was restarted on intact files')
  const inWords = (restart: Restart): string => `n${restart.node} ${describeRecovery(restart)}`
  const about = (found: readonly Restart[]): Pick<Judgement, 'expected' | 'seen' | 'nodes'> => ({
    expected: EXPECTED,
    seen: some(found.map(inWords)),
    nodes: distinct(found.map(({node}) => node)),
  })
  const differing = restarts.filter(({match}) => match?.result === 'differs')
  if (differing.length > 0) {
    const lines = differing.slice(0, LINES_MAX).map(one => ({label: `n${one.node}`, text: describeRecovery(one)}))
    const anomalies = differing.map(one => {
      const {atMs, node, onDisk, recovered} = one
      return described('wrong-hard-state-recovered', 'loss', inWords(one), {
        nodes: [node],
        atMs,
        facts: {disk: onDisk, node: recovered},
      })
    })
    return fail({...about(differing), anomalies, because: "the node's state differs from its disk", lines})
  }
  const unread = restarts.filter(({diskError}) => diskError !== undefined)
  if (unread.length > 0)
    return unknown({reason: 'unreadable', ...about(unread), because: "the engine's disk reader has failed"})
  const compared = restarts.filter(({match}) => match)
  const seen = `${compared.length} of ${count(restarts.length, 'restart')} compared`
  if (compared.length === 0)
    return unknown({
      reason: 'no evidence',
      expected: EXPECTED,
      seen,
      because: 'no start has shown both a disk and a recovered state',
    })
  const inexact = compared.filter(({match}) => match?.result === 'not exact').length
  return pass({
    ...about(compared),
    seen: inexact > 0 ? `${seen}, ${inexact} of them not exactly` : seen,
    occasions: compared.length,
  })
}

/** For each node, the first restart that differed from its disk, or else the last one. */
export function restartTable(restarts: readonly Restart[], group: GroupName): BeforeAfter[] {
  const shown = new Map<number, Restart>()
  for (const restart of restarts)
    if (restart.onDisk && shown.get(restart.node)?.match?.result !== 'differs') shown.set(restart.node, restart)
  return [...shown.values()]
    .sort((a, b) => a.node - b.node)
    .map(({node, onDisk, recovered, match}) => ({
      node,
      group,
      before: onDisk && {...onDisk, term: onDisk.term ?? 0, vote: onDisk.vote ?? 0, bytes: 0},
      after: recovered?.term === undefined ? undefined : {...recovered, term: recovered.term},
      match,
    }))
}
