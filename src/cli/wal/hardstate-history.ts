// `hardstate --history`.

import {voteWord} from '../../checks/words.ts'
import type {DecodedHardState, Replica} from '../../engines/disk/reader.ts'
import {position} from '../../engines/disk/text.ts'
import {Printer} from '../render/printer.ts'
import {sanitise} from '../render/sanitise.ts'
import {type Inspection, pathOf, replicasOf} from './inspection.ts'

const HEADING = 'NODE  TERM  VOTE         COMMIT  WHERE'

/** Consecutive HardStates with the same term and vote. */
interface Run {
  first: DecodedHardState
  last: DecodedHardState
}

/** Returns false, and prints nothing, if the logs hold no HardState records. */
export async function printHistory(inspection: Inspection): Promise<boolean> {
  const printer = new Printer()
  let hasHistory = false
  for (const replica of replicasOf(inspection, 'default'))
    for (const line of inspection.asJson ? jsonLines(replica) : tableLines(replica)) {
      if (!hasHistory && !inspection.asJson) await printer.line(HEADING)
      hasHistory = true
      await printer.line(line)
    }
  await printer.flush()
  return hasHistory
}

function* statesOf(replica: Replica): Generator<DecodedHardState> {
  if (replica.log.whyNoHardState !== undefined) return
  for (const item of replica.log.items) if (item.kind === 'HardState') yield {...item, file: pathOf(replica, item.file)}
}

function* jsonLines(replica: Replica): Generator<string> {
  for (const {term, vote, voteId, commit, file, at} of statesOf(replica))
    yield JSON.stringify({node: replica.node, group: replica.log.group, term, vote, voteId, commit, file, at})
}

function* tableLines(replica: Replica): Generator<string> {
  let run: Run | undefined
  for (const state of statesOf(replica))
    if (run && continues(run.last, state)) run.last = state
    else {
      if (run) yield rowOf(replica, run)
      run = {first: state, last: state}
    }
  if (run) yield rowOf(replica, run)
}

/** A commit index that falls gets a row of its own. */
function continues(before: DecodedHardState, {term, vote, voteId, commit = 0}: DecodedHardState): boolean {
  return term === before.term && vote === before.vote && voteId === before.voteId && commit >= (before.commit ?? 0)
}

function rowOf({node}: Replica, {first, last}: Run): string {
  const commit = first.commit === last.commit ? (first.commit ?? '-') : `${first.commit}-${last.commit}`
  const numbers = [first.term, voteWord(first.vote, first.voteId), commit]
  const cells = numbers.map((number, i) => String(number).padStart([4, 4, 13][i]))
  return sanitise([(node === undefined ? '-' : `n${node}`).padEnd(4), ...cells, position(first)].join('  '))
}
