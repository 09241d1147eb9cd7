import {existsSync, rmSync} from 'node:fs'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {kernelText} from '../../base/io/node/kernel-text.ts'
import {tracerPath} from './tracer-path.ts'

/** Tells the death of one tracer, which kills its program, from the end of that program (native/pid-file.h). */
export class TracerWatch {
  /** Starts the tracer. Its options and the program follow. */
  readonly command: readonly string[]
  readonly #pidFile: string
  #hasDied: boolean | undefined

  constructor(pidFile: string) {
    rmSync(pidFile, {force: true})
    this.#pidFile = pidFile
    this.command = [tracerPath(), '--pid-file', pidFile]
  }

  /**
   * The first call decides. Make it when the program has ended, or just before you kill its process group, which
   * contains the tracer.
   */
  hasDied(): boolean {
    if (this.#hasDied === undefined) {
      const pid = kernelText(this.#pidFile)
      // The link is gone once a process begins to exit. A tracer that ends by itself has removed the file by then.
      this.#hasDied = pid !== '' && !existsSync(`/proc/${pid}/exe`) && existsSync(this.#pidFile)
      rmSync(this.#pidFile, {force: true})
    }
    return this.#hasDied
  }
}

/** `traced`: such as `n1`. */
export function tracerDied(traced: string): ChronikError {
  return new ChronikError(
    'CHRONIK_TRACER_DIED',
    EXIT.unknown,
    `chronik's tracer died, and ${traced} was killed with it. The kernel kills processes when memory is short.`,
  )
}
