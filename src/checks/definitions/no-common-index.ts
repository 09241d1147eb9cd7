import {unmetNeed} from '../../base/contracts/capabilities.ts'
import type {About, Evidence} from '../evidence.ts'
import {type Judgement, notOffered, unknown} from '../verdict.ts'

/**
 * The result of a check that compares two processes, if it found nothing to compare. A single node is compared with
 * itself across a restart, so the check applies to it only once it has had one.
 */
export function noCommonIndex(expected: string, evidence: Evidence, {nodes, lacks}: About): Judgement {
  const because = 'there is nothing to compare'
  const unmet = nodes.length === 1 && unmetNeed(lacks, ['peers'])
  if (!unmet)
    return unknown({reason: 'no evidence', expected, seen: 'no two nodes were observed at the same index', because})
  if (!hasRestarted(evidence)) return notOffered(unmet)
  return unknown({
    reason: 'no evidence',
    expected,
    seen: 'the node was not observed at one index before and after its restart',
    because,
  })
}

function hasRestarted({readings, starts, runStarts = starts}: Evidence): boolean {
  return runStarts.length > 0 || new Set(readings.flatMap(({live}) => live?.incarnation ?? [])).size > 1
}
