import {setTimeout as delay} from 'node:timers/promises'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'

const REREADS_MAX = 3
const PAUSE_MS = 120

interface Rereading<Source, Result> {
  /** `previous` is the suspect result that this read replaces. */
  read(source: Source, previous: Result | undefined): Result | Promise<Result>
  /** Could a concurrent write explain this result? */
  isSuspect(result: Result): boolean
  /** A value that changes when the source does. Undefined if changes cannot be observed, as in a node's memory. */
  version(source: Source): string | undefined
}

/**
 * Reads sources that a running node may be writing. A read is not atomic, so a suspect result is accepted only if its
 * source did not change during the read and a short pause, or if it is still suspect after three more reads. All
 * sources share each pause, and files at rest are read once.
 */
export async function readSettled<Source, Result>(
  sources: readonly Source[],
  {read, isSuspect, version}: Rereading<Source, Result>,
): Promise<Result[]> {
  const results: Result[] = []
  const versions: Array<string | undefined> = []
  let pending = [...sources.keys()]
  for (let rereads = 0; ; rereads++) {
    for (const i of pending) {
      versions[i] = version(sources[i])
      results[i] = await read(sources[i], results[i])
    }
    pending = pending.filter(i => isSuspect(results[i]))
    if (pending.length === 0 || rereads === REREADS_MAX) return results
    await delay(PAUSE_MS)
    pending = pending.filter(i => versions[i] === undefined || versions[i] !== version(sources[i]))
  }
}

/** A version for `readSettled`: the sizes of the given files, and the names and sizes in the given directories. */
export function sizesOf(files: ReadOnlyFiles, ...paths: string[]): string {
  const sizes = paths.map(path => {
    try {
      return [files.stat(path)?.size, files.list(path).map(name => [name, files.stat(`${path}/${name}`)?.size])]
    } catch {
      // The read reports the error.
      return null
    }
  })
  return JSON.stringify(sizes)
}
