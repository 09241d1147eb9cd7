import {fstatSync} from 'node:fs'

const LOOK_MS = 250

/** The process that has started this one, for commands that run as long as it lives. */
export class Caller {
  /** Settles when it has ended, however, or has closed the standard input that it gave us. */
  readonly gone: Promise<void>

  constructor() {
    const {ppid} = process
    this.gone = new Promise(resolve => {
      const looking = setInterval(() => {
        // Whoever has lost its parent is given another.
        if (process.ppid !== ppid) end()
      }, LOOK_MS)
      const end = (): void => {
        clearInterval(looking)
        process.stdin.destroy()
        resolve()
      }
      if (isPipe(0)) process.stdin.on('end', end).on('error', end).resume()
    })
  }
}

/** Of anything else, such as a terminal or `/dev/null`, the end says nothing about the caller. */
function isPipe(descriptor: number): boolean {
  try {
    const stat = fstatSync(descriptor)
    return stat.isFIFO() || stat.isSocket()
  } catch {
    return false
  }
}
