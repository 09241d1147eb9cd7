import {createInterface} from 'node:readline'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {executable} from '../../base/io/node/on-path.ts'
import {signalTree} from '../../base/io/node/signal-tree.ts'
import {splitArguments} from '../split-arguments.ts'

const RESPONSE_TIMEOUT_MS = 10_000
const LINE_MAX = 64 * 1024

/**
 * `--decoder CMD`: the user's program that decodes payloads. It is started once, without a shell. For each record it
 * receives a line of JSON (the fields of `--json`, and `data`: the payload in base64), and responds with one line.
 */
export class Decoder {
  readonly #command: string
  readonly #child: ReturnType<typeof startProgram>
  readonly #waiting: Array<(line: string | undefined) => void> = []
  #ended: string | undefined

  static async start(command: string): Promise<Decoder> {
    const words = splitArguments(command)
    if (!words) throw new UsageError('--decoder has an unclosed quote, or ends with a backslash.')
    const [file, ...args] = words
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

  async decode(record: Record<string, unknown>): Promise<string> {
    let timer: NodeJS.Timeout | undefined
    const line = await new Promise<string | undefined>(resolve => {
      if (this.#ended !== undefined) return resolve(undefined)
      this.#waiting.push(resolve)
      this.#child.stdin.write(`${JSON.stringify(record)}\n`)
      timer = setTimeout(() => {
        this.#ended ??= `no response within ${RESPONSE_TIMEOUT_MS / 1000} s`
        // The command may be a wrapper such as `npm start`, so its children are killed too.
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
  return execa(executable(file), args, {stderr: 'inherit', buffer: false, cleanup: false, reject: false})
}
