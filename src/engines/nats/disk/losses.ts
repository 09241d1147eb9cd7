// The messages that a damaged stream has lost.
import type {DiskProblem, Loss} from '../../api.ts'
import {blockNumber} from './blocks.ts'
import {readIndex} from './side-files.ts'
import type {StoreScan} from './store-scan.ts'
import {furthestConsumer} from './stream-files.ts'

/** Counts the sequences that no valid record has. Some of them may have been removed on purpose. */
export function missingFrom(log: string, scan: StoreScan, problems: readonly DiskProblem[]): Loss[] {
  if (problems.some(({file}) => file.endsWith('.key')))
    return [{kind: 'unbounded', what: `the messages of ${log} that a damaged key encrypts`}]
  const {gaps, tombstones, last, lastMessage} = scan.summary
  const {first = 1, last: indexed = 0} = readIndex(scan.dir).index ?? {}
  let atMost = 0
  for (const gap of gaps) {
    const from =
      first === gap.to + 1 && problems.some(({file, loss}) => loss && file === gap.file)
        ? gap.from
        : Math.max(gap.from, first)
    const deleted = [...tombstones].filter(sequence => sequence >= from && sequence <= gap.to)
    atMost += Math.max(0, gap.to - from + 1) - deleted.length
  }
  const known = Math.max(last, indexed, furthestConsumer(scan.dir)?.sequence ?? 0) - last
  const {file: lastFile = '0', at: lastAt = 0} = lastMessage?.position ?? {}
  const isAtEnd = ({file, at = Infinity}: DiskProblem): boolean =>
    (blockNumber(file) - blockNumber(lastFile) || at - lastAt) > 0

  const inner: Loss = {kind: 'bounded', atMost, unit: 'message', log}
  if (known === 0 && !problems.some(isAtEnd)) return [inner]
  const tail: Loss = {kind: 'tail', unit: 'message', log, from: (lastMessage?.sequence ?? 0) + 1, known}
  return atMost > 0 ? [inner, tail] : [tail]
}
