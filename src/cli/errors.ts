import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {
  beforeTry,
  ChronikError,
  type ErrorShape,
  EXIT,
  type ExitCode,
  environmentError,
  messageOf,
  UsageError,
} from '../base/errors.ts'
import {makeFolder} from '../base/io/node/make-folder.ts'
import {nearest} from '../base/nearest.ts'
import {secretsGiven} from '../base/redaction/collect.ts'
import {knownSecrets} from '../base/redaction/known-secrets.ts'
import {redactArguments} from '../base/secrets.ts'
import {withSourceLines} from '../base/source-lines.ts'
import {withCommand} from '../base/wrap.ts'
import {runsRoot} from '../cluster/supervisor/registry.ts'
import {withInvocation} from './invocation.ts'
import {sanitiseLines} from './render/sanitise.ts'
import {terminalColumns} from './terminal.ts'

/** Converts any thrown value to a ChronikError. An unrecognised one is an internal error. */
export function explained(thrown: unknown, flags: readonly string[] = [], command?: string): ChronikError {
  const ours = asChronikError(thrown)
  if (ours) return ours
  const usage = usageOf(thrown, flags, command)
  if (usage) return usage
  return environmentError(thrown) ?? new ChronikError('CHRONIK_BUG', EXIT.bug, messageOf(thrown), {cause: thrown})
}

/** Tests the shape instead of the class, because the error may come from another bundle's copy of the module. */
function asChronikError(thrown: unknown): ChronikError | undefined {
  const like = thrown as (Partial<FlagValueError> & Partial<ChronikError>) | undefined
  if (!(thrown instanceof Error) || typeof like?.exitCode !== 'number' || !/^CHRONIK_/.test(String(like.code)))
    return undefined
  // The parser wraps the message of an error that a flag threw in text of its own.
  return like.flag === undefined ? (thrown as ChronikError) : new UsageError(`--${like.flag}: ${like.why}`, like.next)
}

/** An invalid flag value. */
class FlagValueError extends UsageError {
  readonly flag: string
  readonly why: string

  constructor(flag: string, why: string, next?: string) {
    super(`--${flag}: ${why}`, next)
    this.flag = flag
    this.why = why
  }
}

/** Parses a flag's value, and adds the flag's name to any error. */
export function flagValue<T>(flag: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw new FlagValueError(flag, messageOf(error), error instanceof ChronikError ? error.next : undefined)
  }
}

/** The parser's errors are identified by class name, because its package does not export the classes. */
interface ParserError extends Error {
  flags?: string[]
  args?: Array<string | {name: string}>
}

/** Parser errors whose own message is clear enough. */
const SELF_EXPLANATORY = new Set([
  'CLIError',
  'FlagInvalidOptionError',
  'ArgInvalidOptionError',
  'FailedFlagValidationError',
  'ViolatedFlagConstraintError',
])

function usageOf(thrown: unknown, flags: readonly string[], command: string | undefined): UsageError | undefined {
  if (!(thrown instanceof Error)) return undefined
  const error: ParserError = thrown
  const help = command ? `chronik ${command} -h` : 'chronik help'
  const kind = error.constructor.name
  if (kind === 'NonExistentFlagsError') return unknownFlag(error.flags?.[0] ?? '', flags, help)
  const names = (error.args ?? []).map(arg => (typeof arg === 'string' ? arg : arg.name.toUpperCase()))
  if (kind === 'UnexpectedArgsError') return new UsageError(`Unexpected argument "${names.join(', ')}".`, help)
  if (kind === 'RequiredArgsError') return new UsageError(`Missing argument ${names.join(' ')}.`, help)
  if (!SELF_EXPLANATORY.has(kind)) return undefined
  const text = error.message.replace(/\nSee more help with --help$/, '').trim()
  return new UsageError(text.replace(/\s*\n\s*/g, ' '), help)
}

function unknownFlag(typed: string, flags: readonly string[], help: string): UsageError {
  const known = flags.map(f => `--${f}`)
  const isLong = /^(--|-[a-z-]{4})/.test(typed)
  const like = isLong ? nearest(typed.replace(/^-+/, '--').replace(/=.*$/, ''), known) : undefined
  return like
    ? new UsageError(`Unknown flag ${typed}. Did you mean: ${like}`)
    : new UsageError(`Unknown flag ${typed}.`, help)
}

/** The text for stderr: one or two lines, or a JSON object. */
function printable(error: ChronikError, json: boolean): string {
  let shape: ErrorShape = error.toShape()
  if (error.exitCode === EXIT.bug) {
    const trace = saveTrace(error)
    shape = {
      ...shape,
      message: `Internal error in chronik (${error.code}): ${error.message.replace(/\.$/, '')}. Trace: ${trace}`,
    }
  }
  const message = withoutSecrets(shape.message)
  const next = shape.next === undefined ? undefined : withInvocation(shape.next)
  if (json) return `${JSON.stringify({error: {...shape, message, next}})}\n`
  const text = next === undefined ? message : beforeTry(message)
  return `${withCommand(sanitiseLines(text), next && sanitiseLines(next), terminalColumns(process.stderr))}\n`
}

/** An error may quote the command line. */
function withoutSecrets(text: string): string {
  knownSecrets.add(secretsGiven({words: process.argv.slice(2)}))
  return knownSecrets.redact(text)
}

/** Saves the stack trace of an internal error to a file, for a bug report. */
function saveTrace(error: ChronikError): string {
  const dir = runsRoot()
  const path = join(dir, 'crash.txt')
  const stacks: string[] = []
  for (let e: unknown = error; e instanceof Error && stacks.length < 8; e = e.cause) stacks.push(e.stack ?? e.message)
  const commandLine = redactArguments(process.argv.slice(2))
  const text = `${new Date().toISOString()}\n${withoutSecrets(commandLine.shown.join(' '))}\nNode.js ${process.version} ${process.platform} ${process.arch}\n\n${withoutSecrets(withSourceLines(stacks.join('\n\n')))}\n`
  if (process.env.DEBUG) process.stderr.write(text)
  try {
    makeFolder(dir)
    writeFileSync(path, text, {mode: 0o600})
    return path
  } catch {
    return 'could not be saved (set DEBUG=1 to print it)'
  }
}

/** Prints an error and returns its exit code. */
export function reported(thrown: unknown, argv: readonly string[]): ExitCode {
  const error = explained(thrown)
  const end = argv.indexOf('--')
  const json = (end < 0 ? argv : argv.slice(0, end)).includes('--json')
  process.stderr.write(printable(error, json))
  return error.exitCode
}
