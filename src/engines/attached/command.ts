import {EXEC_VERBS, type ExecVerb} from '../../base/contracts/attached.ts'
import {UsageError} from '../../base/errors.ts'
import {signalTree} from '../../base/io/node/signal-tree.ts'
import {oneLine} from '../../base/one-line.ts'
import {shellWord} from '../../base/shell-word.ts'

/** The values for the placeholders in a command. */
export interface Target {
  /** The broker id. */
  node: number
  host: string
  port: number
  /** For `fetch`: the folder for the files. */
  dir?: string
  /** For `start`: the command prefix that enables write tracking. */
  lossy?: readonly string[]
}

/** The result of a command. */
export interface CommandResult {
  /** Undefined if it did not exit by itself. */
  code: number | undefined
  ms: number
  /** The end of its output, stdout and stderr together. */
  output: string
  /** Why it did not exit by itself. */
  why?: string
}

const OUTPUT_BYTES_MAX = 8_192
/** How long output is read after the exit: background processes may keep the streams open. */
const STREAMS_MS = 200
/** After a `$`, it is a shell variable. */
const PLACE = /(?<!\$)\{(node|host|port|dir|lossy)\}/g

/**
 * Host names come from the brokers and are untrusted, so only valid names and addresses are accepted. They have no
 * special meaning in a shell, and never begin with `-`, which programs would read as an option.
 */
export function isHost(name: string): boolean {
  return /^[A-Za-z0-9_][A-Za-z0-9._-]{0,252}$/.test(name) || /^[0-9A-Fa-f:]{2,39}$/.test(name)
}

/** Parses `VERB=COMMAND`. Refused when the command is the same for every node. */
export function parseExec(text: string, nodes: number): [ExecVerb, string] {
  const cut = text.indexOf('=')
  const verb = EXEC_VERBS.find(v => v === text.slice(0, Math.max(cut, 0)))
  const command = text.slice(cut + 1).trim()
  if (!verb || command === '')
    throw new UsageError(
      `--exec ${oneLine(text).slice(0, 60)}: expected VERB='CMD'; verbs are ${EXEC_VERBS.join(', ')}`,
    )
  const places = new Set([...command.matchAll(PLACE)].map(m => m[1]))
  if (verb === 'fetch' && !places.has('dir'))
    throw new UsageError('--exec fetch: the command must contain {dir}, the destination directory')
  if (verb !== 'fetch' && places.has('dir')) throw new UsageError(`--exec ${verb}: {dir} applies only to fetch`)
  if (verb !== 'start' && places.has('lossy')) throw new UsageError(`--exec ${verb}: {lossy} applies only to start`)
  if (nodes > 1 && !['node', 'host', 'port'].some(p => places.has(p)))
    throw new UsageError(`--exec ${verb}: the command must identify the node with {node}, {host} or {port}`)
  return [verb, command]
}

/** The command for one node. `{dir}` and `{lossy}` are quoted where they need it, so they must not be inside quotes. */
export function commandFor(template: string, target: Target): string {
  if (!isHost(target.host)) throw new UsageError(`"${oneLine(target.host)}" is not a valid host name.`)
  return template.replace(PLACE, (_, place: keyof Target) => {
    if (target.port === 0 && (place === 'host' || place === 'port'))
      throw new UsageError(
        `{${place}} of broker ${target.node} is unknown, because it was down. Start it yourself, or attach again with ${target.node}@HOST:PORT in --bootstrap-server.`,
      )
    if (place === 'lossy') return (target.lossy ?? []).map(shellWord).join(' ')
    return place === 'dir' ? shellWord(target.dir ?? '') : String(target[place])
  })
}

/** The program that follows `{lossy}`, as far as that can be determined without a shell. */
export function lossyProgram(template: string): string {
  const args = template.split('{lossy}')[1]?.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? []
  return args.find(word => !/^(\w+=|(env|nohup|setsid)$)/.test(word))?.replace(/["']/g, '') ?? ''
}

/** Runs a command with /bin/sh. After `withinMs`, it is killed with its descendants. Never rejects. */
export async function runCommand(
  command: string,
  o: {cwd: string; withinMs: number; signal?: AbortSignal; env?: NodeJS.ProcessEnv},
): Promise<CommandResult> {
  const {execa} = await import('execa')
  const child = execa('/bin/sh', ['-c', command], {
    cwd: o.cwd,
    env: o.env ?? process.env,
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    buffer: false,
    reject: false,
  })
  let output = ''
  child.all.setEncoding('utf8').on('data', (text: string) => {
    output = (output + text).slice(-OUTPUT_BYTES_MAX)
  })
  let why: string | undefined
  const stop = (because: string): void => {
    why ??= because
    if (child.pid !== undefined && child.exitCode === null) void signalTree(child.pid, 'SIGKILL')
  }
  const timer = setTimeout(() => stop(`it did not end within ${o.withinMs / 1_000} s`), o.withinMs)
  const abort = (): void => stop('it was given up')
  o.signal?.addEventListener('abort', abort, {once: true})
  let late: NodeJS.Timeout | undefined
  child.once('exit', () => {
    late = setTimeout(() => {
      child.stdout.destroy()
      child.stderr.destroy()
    }, STREAMS_MS)
  })
  const {exitCode: code, signal, originalMessage, durationMs: ms} = await child
  for (const waits of [timer, late]) clearTimeout(waits)
  o.signal?.removeEventListener('abort', abort)
  if (code === undefined) why ??= signal ? `it ended by ${signal}` : originalMessage
  return why === undefined ? {code, ms, output} : {code: undefined, ms, output, why}
}
