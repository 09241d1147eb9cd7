import {existsSync, readFileSync} from 'node:fs'
import type {DiskEntry, DiskMarker, DiskProblem, DiskState} from 'chronik/engine'

export function disk(dir: string): DiskState {
  const file = 'log'
  // A node that has never run has no file yet. Latin-1 keeps one character for each byte.
  const text = existsSync(`${dir}/${file}`) ? readFileSync(`${dir}/${file}`, 'latin1') : ''
  const items: Array<DiskEntry | DiskMarker | DiskProblem> = []
  const current: DiskEntry[] = []
  let hardState: DiskState['hardState']

  for (let at = 0; at < text.length; ) {
    const end = text.indexOf('\n', at) + 1
    const line = text.slice(at, end || undefined)
    const place = {file, at, bytes: line.length}
    // The program ignores everything from an incomplete line on, and so must its reader.
    if (end === 0 || line.includes('\0')) {
      items.push({...place, bytes: text.length - at, problem: 'torn', why: 'the last write is incomplete'})
      break
    }
    at = end
    const record = parsed(line)
    if (!record) {
      items.push({...place, problem: 'corrupt', why: 'the line is not JSON'})
    } else if (record.entries) {
      // These entries replace all that follow the index `after`.
      for (const old of current.splice(record.after)) old.overwritten = true
      for (const [i, {term, key, value}] of record.entries.entries()) {
        const summary = key === undefined ? 'no-op' : `put ${key} = ${value}`
        const entry = {index: record.after + 1 + i, term, summary, content: JSON.stringify([key, value]), ...place}
        items.push(entry)
        current.push(entry)
      }
    } else {
      hardState = {...place, term: record.term, vote: record.vote}
      items.push({...hardState, marker: 'HardState'})
    }
  }
  return {hardState, entries: items}
}

function parsed(line: string) {
  try {
    return JSON.parse(line)
  } catch {
    return undefined
  }
}
