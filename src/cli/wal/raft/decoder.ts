import {createInterface} from 'node:readline'
import {ChronikError, EXIT, UsageError} from '../../../base/errors.ts'
import {signalTree} from '../../../io/node/signal-tree.ts'

/** An answer that takes longer does not count. */
const RESPONSE_TIMEOUT_MS = 10_000
const LINE_MAX = 64 * 1024

/**
 * `--decoder CMD`: a program of yours that says what payloads mean. It is started once, without a shell, and is given a
 * line of JSON for each record (the fields of `--json` and `data`, the payload in base64); it answers each with one
 * line, in the same order.
 */
export class Decoder {
  readonly #command: string
  readonly #child: ReturnType<typeof startProgram>
  readonly #waiting: Array<(line: string | undefined) => void> = []
  #ended: string | undefined

  static async start(command: string): Promise<Decoder> {
    const [file, ...args] = wordsOf(command)
    if (file === undefined) throw new UsageError('--decoder needs a command: --decoder "node my-decoder.js"')
    const {execa} = await import('execa')
    return new Decoder(command, startProgram(execa, file, args))
  }

  private constructor(command: string, child: ReturnType<typeof startProgram>) {
    this.#command = command
    this.#child = child
    child.stdin.on('error', () => {})
    createInterface({input: child.stdout}).on('line', line => this.#waiting.shift()?.(line.slice(0, LINE_MAX)))
    void child.then(({exitCode, signal, originalMessage}) => {
      this.#ended ??= signal || exitCode !== undefined ? `exited with ${signal ?? exitCode}` : originalMessage
      for (const response of this.#waiting.splice(0)) response(undefined)
    })
  }

  /** What the program says of one record. */
  async say(record: Record<string, unknown>): Promise<string> {
    let timer: NodeJS.Timeout | undefined
    const line = await new Promise<string | undefined>(resolve => {
      if (this.#ended !== undefined) return resolve(undefined)
      this.#waiting.push(resolve)
      this.#child.stdin.write(`${JSON.stringify(record)}\n`)
      timer = setTimeout(() => {
        this.#ended ??= `no response within ${RESPONSE_TIMEOUT_MS / 1000} s`
        // `npm start` is not the program itself.
        if (this.#child.pid !== undefined) void signalTree(this.#child.pid, 'SIGKILL')
        resolve(undefined)
      }, RESPONSE_TIMEOUT_MS)
    })
    clearTimeout(timer)
    if (line !== undefined) return line
    throw new ChronikError('CHRONIK_DECODER', EXIT.environment, `The decoder "${this.#command}": ${this.#ended}.`, {
      next: 'chronik wal dump -h',
    })
  }

  close(): void {
    this.#child.stdin.end()
  }
}

function startProgram(execa: typeof import('execa').execa, file: string, args: string[]) {
  return execa(file, args, {stderr: 'inherit', buffer: false, cleanup: false, reject: false})
}

/** Words of a command line: spaces part them, quotes hold them together. No shell reads them. */
function wordsOf(command: string): string[] {
  const words: string[] = []
  for (const [, double, single, plain] of command.matchAll(/"([^"]*)"|'([^']*)'|([^\s"']+)/g))
    words.push(double ?? single ?? plain)
  return words
}
