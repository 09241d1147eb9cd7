import {readdirSync, readlinkSync} from 'node:fs'

/** The open files of a local process, as Linux names them (`socket:[4711]`); empty if it has ended. */
export function filesOfProcess(pid: number): string[] {
  const dir = `/proc/${pid}/fd`
  try {
    return readdirSync(dir).map(fd => target(`${dir}/${fd}`))
  } catch {
    return []
  }
}

function target(path: string): string {
  try {
    return readlinkSync(path)
  } catch {
    return ''
  }
}
