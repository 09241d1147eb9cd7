import {fstatSync} from 'node:fs'

const LOOK_MS = 250

/** The parent process, for commands that run until it exits. */
export class ParentProcess {
  /** Resolves when the parent exits, or closes the pipe to our standard input. */
  readonly gone: Promise<void>

  constructor() {
    const {ppid} = process
    this.gone = new Promise(resolve => {
      const looking = setInterval(() => {
        // An orphaned process gets a new parent.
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

/** The end of any other input, such as a terminal or `/dev/null`, says nothing about the parent. */
function isPipe(descriptor: number): boolean {
  try {
    const stat = fstatSync(descriptor)
    return stat.isFIFO() || stat.isSocket()
  } catch {
    return false
  }
}
