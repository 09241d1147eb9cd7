import {Printer} from '../render/printer.ts'
import {sanitise} from '../render/sanitise.ts'

/** A promise means that output is being flushed. Await it, so that a long dump does not pile up in memory. */
type Written = Promise<void> | undefined

/** The output of `wal dump`. With `--json`, only `json` prints anything, so headings and totals need no condition. */
export class DumpOutput {
  readonly asJson: boolean
  readonly #printer = new Printer()

  constructor(asJson: boolean) {
    this.asJson = asJson
  }

  /** Prints one line of `--json`, which the caller has serialised. */
  json(line: string): Written {
    return this.#printer.line(line)
  }

  /** Names the log and the file of the rows that follow. Both names are sanitised. */
  heading(log: string, file: string): Written {
    return this.asJson ? undefined : this.#printer.heading(sanitise(log), sanitise(file))
  }

  /** Prints text that is never wrapped. */
  line(text: string): Written {
    return this.asJson ? undefined : this.#printer.line(text)
  }

  /** Prints text that is wrapped on a terminal, and continues at the column `indent`. */
  row(text: string, indent = 0): Written {
    return this.asJson ? undefined : this.#printer.row(text, indent)
  }

  flush(): Promise<void> {
    return this.#printer.flush()
  }
}
