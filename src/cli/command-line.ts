import type {Config} from '@oclif/core'
import {UsageError} from '../base/errors.ts'
import {type ClusterEntry, listClusters} from '../cluster/supervisor/registry.ts'
import {reported} from './errors.ts'
import {HELP_PAGES} from './help/pages.ts'
import {commandHelp, topicHelp} from './help/render.ts'
import {ROOT_HELP, rootFooter} from './help/root.ts'
import {VERIFY_HELP} from './help/verify.ts'

const HELP_FLAGS = new Set(['-h', '--help'])

/** Runs the command that this process was started with, and ends the process. */
export async function runCommandLine(): Promise<void> {
  handleStrayErrors()
  try {
    await main(process.argv.slice(2))
  } catch (error) {
    const {ExitError} = await import('./config.ts')
    const code = error instanceof ExitError ? error.oclif.exit : undefined
    process.exitCode = code ?? reported(error, process.argv.slice(2))
  }
  // Flushes all output, then exits even if handles are still open.
  process.stdout.write('', () => process.stderr.write('', () => process.exit()))
}

function handleStrayErrors(): void {
  process.removeAllListeners('warning')
  process.on('warning', () => undefined)
  for (const stream of [process.stdout, process.stderr])
    stream.on('error', error => {
      // A reader that has closed the pipe (`| head`) changes neither the command's work nor its exit code.
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error
    })
  process.on('uncaughtException', error => process.exit(reported(error, process.argv)))
  // Otherwise a command that awaits a promise that can never settle would exit with 0.
  process.on('beforeExit', () =>
    process.exit(reported(new Error('the command exited before completing'), process.argv)),
  )
  process.on('unhandledRejection', error => process.exit(reported(error, process.argv)))
}

async function main(argv: string[]): Promise<void> {
  const words = argv.slice(0, argv.includes('--') ? argv.indexOf('--') : argv.length)
  const first = argv[0]
  if (first === undefined || (argv.length === 1 && (first === 'help' || HELP_FLAGS.has(first)))) return rootHelp()
  if (first === 'help' && HELP_PAGES[argv[1]] && argv.length === 2) return print(HELP_PAGES[argv[1]]())
  // Imported late, because the root help does not need oclif.
  const {configFor} = await import('./config.ts')
  const config = await configFor(first)
  const wantsHelp = first === 'help' || words.some(word => HELP_FLAGS.has(word))
  const typed = first === 'help' ? argv.slice(1) : argv
  const {command, rest, plain} = find(config, typed)
  if (wantsHelp || (!command && plain.length === 1)) {
    const topic = command ? undefined : topicHelp(config, plain.join(':'))
    if (command?.id === 'verify' && first !== 'help' && !words.includes('--help')) return print(VERIFY_HELP)
    if (command) return print(commandHelp(command, config.commands))
    if (topic) return print(topic)
  }
  if (!command && plain.length === 0) throw new UsageError(`Unknown flag ${first}.`, 'chronik help')
  await config.runCommand(command?.id ?? plain.join(':'), rest, command)
}

/** The longest run of leading words that is a command. */
function find(config: Config, typed: string[]) {
  const flag = typed.findIndex(word => word.startsWith('-'))
  const plain = flag < 0 ? typed : typed.slice(0, flag)
  for (let n = plain.length; n > 0; n--) {
    const command = config.findCommand(plain.slice(0, n).join(':'))
    if (command) return {command, rest: typed.slice(n), plain}
  }
  return {command: undefined, rest: [], plain: plain.slice(0, 3)}
}

function rootHelp(): void {
  let clusters: ClusterEntry[] = []
  try {
    clusters = listClusters()
  } catch {
    // Help must work even if the state directory is unreadable.
  }
  const shown = clusters.map(({name, state, spec}) => ({name, state, engine: spec?.engine ?? '-'}))
  print(ROOT_HELP + rootFooter(shown))
}

function print(text: string): void {
  process.stdout.write(text)
}
