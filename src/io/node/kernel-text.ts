import {readFileSync} from 'node:fs'

/** A file under /proc or /sys. Empty when this system does not have it, or this user may not read it. */
export function kernelText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
