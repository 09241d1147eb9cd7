import {readFileSync} from 'node:fs'

/**
 * How many files and sockets this process may open (`ulimit -n`); undefined when there is no limit or it is not known.
 */
export function openFilesMax(): number | undefined {
  let soft: unknown
  try {
    soft = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1]
  } catch {
    // Without /proc; this takes some milliseconds longer.
    const report = process.report?.getReport() as {userLimits?: {open_files?: {soft?: unknown}}} | undefined
    soft = report?.userLimits?.open_files?.soft
  }
  const limit = Number(soft)
  return Number.isSafeInteger(limit) && limit > 0 ? limit : undefined
}
