import type {Offset} from '../../base/ids.ts'
import type {Operation} from '../../checks/evidence.ts'
import {linesIn, piecesOf} from './text-files.ts'

/** `history.jsonl` has a line that the workload cannot have written. */
export class HistoryDamaged extends Error {}

interface Line {
  op: number
  at: number
  commitAsked?: number
  ok?: {
    offset?: Offset
    highWatermark?: Offset
    logStart?: Offset
    next?: Offset
    lastStable?: Offset
    records?: Array<[Offset, string, string?]>
  }
  fail?: string
  info?: string
  process?: string
}

/** Reads a history line by line, with little more memory than the operations need. */
export function readHistoryFile(path: string): Operation[] {
  const operations: Operation[] = []
  // Interns names and values, which repeat often.
  const strings = new Map<string, string>()
  const one = (text: string): string => {
    const known = strings.get(text)
    if (known !== undefined) return known
    strings.set(text, text)
    return text
  }
  let number = 0
  for (const line of linesIn(piecesOf(path), path)) {
    number++
    if (line === '') continue
    take(operations, parsed(line, path, number), one, `${path}:${number}`)
  }
  return operations
}

function take(operations: Operation[], line: Line, one: (text: string) => string, where: string): void {
  if (line.process !== undefined) {
    if (line.op !== operations.length + 1)
      throw new HistoryDamaged(`${where}: operation ${line.op} where ${operations.length + 1} should begin`)
    const {op, at, ...rest} = line as Line & Omit<Operation, 'number'>
    const o: Operation = {number: op, ...rest, invokedAtMs: at, result: 'open'}
    o.process = one(o.process)
    o.topic = one(o.topic)
    if (o.value !== undefined) o.value = one(o.value)
    operations.push(o)
    return
  }
  const o = operations[line.op - 1]
  if (o?.result !== 'open') throw new HistoryDamaged(`${where}: operation ${line.op} ends and is not open`)
  o.endedAtMs = line.at
  if (line.commitAsked !== undefined) o.commitAskedAtMs = line.commitAsked
  if (line.ok) {
    o.result = 'ok'
    if (line.ok.offset !== undefined) o.offset = line.ok.offset
    if (line.ok.highWatermark !== undefined) o.highWatermark = line.ok.highWatermark
    if (line.ok.logStart !== undefined) o.logStart = line.ok.logStart
    if (line.ok.next !== undefined) o.next = line.ok.next
    if (line.ok.lastStable !== undefined) o.lastStable = line.ok.lastStable
    if (line.ok.records)
      o.records = line.ok.records.map(([offset, value, key]) => ({
        offset,
        value: one(value),
        ...(key === undefined ? {} : {key: one(key)}),
      }))
  } else {
    o.result = line.fail === undefined ? 'info' : 'fail'
    o.error = one(line.fail ?? line.info ?? '')
  }
}

function parsed(line: string, path: string, number: number): Line {
  try {
    const value = JSON.parse(line) as Line
    if (Number.isSafeInteger(value.op) && typeof value.at === 'number') return value
  } catch {
    // Reported below.
  }
  throw new HistoryDamaged(`${path}:${number}: invalid history line: ${line.slice(0, 80)}`)
}
