// Builds the history of a disk from short commands, such as `write a 0 hello`.

import {DiskHistory} from '../../../src/disk/power-loss/states/disk-history.ts'
import {Image} from '../../../src/disk/power-loss/states/image.ts'
import {SparseFile} from '../../../src/disk/power-loss/states/sparse-file.ts'
import {type FileOperation, markerRecord, type OperationKind, parseRecords} from '../../../src/disk/tracer/records.ts'
import type {Planner} from '../../../src/search/crash/plan/search-plan.ts'
import {TimelinePlans} from '../../../src/search/crash/plan/timeline-plans.ts'
import {type PlanRequest, wholeSearch} from '../../../src/search/crash/plan/whole-search.ts'

/** A trailing `!` makes a call fail. A text such as `x*5000` is repeated. */
function operationsOf(commands: readonly string[]): FileOperation[] {
  const ids = new Map<string, number>([['.', 0]])
  const directories = new Set(['.'])
  return commands.map((command, index) => {
    const [word, path, third = '', text = ''] = command.replace(/!$/, '').split(' ')
    const kind = (word === 'open-trunc' ? 'truncate' : word === 'sync-write' ? 'write' : word) as OperationKind
    if (kind === 'create' || kind === 'mkdir' || !ids.has(path)) ids.set(path, index + 1)
    if (kind === 'mkdir') directories.add(path)
    if (kind === 'rename') ids.set(third, ids.get(path)!)
    const [unit, times = 1] = text.split('*')
    const data = Buffer.from(unit.repeat(Number(times)))
    return {
      ...parseRecords(markerRecord(kind))[0],
      path,
      to: kind === 'rename' ? third : '',
      file: `1-${ids.get(path)}` as FileOperation['file'],
      at: kind === 'rename' ? 0 : Number(third),
      length: data.length,
      data: kind === 'write' ? data : undefined,
      beganMs: 10 * index,
      endedMs: 10 * index + 1,
      error: command.endsWith('!') ? 5 : 0,
      isDirectory: directories.has(path),
      isSynced: word === 'sync-write',
      byOpen: word === 'open-trunc',
    }
  })
}

export function historyOf(...commands: string[]): DiskHistory {
  const history = new DiskHistory(new Image())
  for (const operation of operationsOf(commands)) history.add(operation)
  return history
}

/** Every file with its text, in which runs are written as `x*5000` and zeros as `0`. */
export function filesIn(image: Image): Record<string, string> {
  const textOf = (file: SparseFile) =>
    Buffer.concat(Array.from({length: Math.ceil(file.size / 4_096)}, (_, page) => file.page(page)))
      .toString('latin1')
      .replaceAll('\0', '0')
      .replace(/(.)\1{9,}/g, (run, letter) => `(${letter}*${run.length})`)
  return Object.fromEntries(
    [...image.walk()].flatMap(({path, content}) => (content instanceof SparseFile ? [[path, textOf(content)]] : [])),
  )
}

/** A file that is durable with this text. */
export const durable = (name: string, text: string) => [
  `create ${name}`,
  `write ${name} 0 ${text}`,
  `fsync ${name}`,
  'fsync .',
]

export function plansOf(planner: Planner, request: PlanRequest) {
  return new TimelinePlans(wholeSearch({planner}, request).work, request)
}
