import {closeSync, openSync, readFileSync, readSync} from 'node:fs'

const PAGE_BYTES = 4_096

/** A file under /proc or /sys. Empty when this system does not have it, or this user may not read it. */
export function kernelText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

/** Such a file in pieces of whole lines. The kernel generates each piece only when it is read. */
export function* kernelPages(path: string): Generator<string> {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch {
    return
  }
  try {
    const buffer = Buffer.allocUnsafe(PAGE_BYTES)
    let unfinishedLine = ''
    for (let bytes = readSync(file, buffer); bytes > 0; bytes = readSync(file, buffer)) {
      const text = unfinishedLine + buffer.toString('latin1', 0, bytes)
      const end = text.lastIndexOf('\n') + 1
      unfinishedLine = text.slice(end)
      yield text.slice(0, end)
    }
    yield unfinishedLine
  } finally {
    closeSync(file)
  }
}
