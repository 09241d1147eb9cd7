// Runs commands in the test's own process, which saves the start of Node.js for each of them.
import {vi} from 'vitest'
import {configFor} from '../../src/cli/config.ts'
import {reported} from '../../src/cli/errors.ts'
import unknownCommand from '../../src/cli/hooks/command-not-found.ts'
import {Home, type Outcome} from '../helpers/chronik.ts'
import {jsonLines} from '../helpers/cluster-commands.ts'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
const STREAMS = ['stdout', 'stderr'] as const

let config: ReturnType<typeof configFor> | undefined

/**
 * For commands that only read files, or that are refused before they do anything. Only one may run at a time, because
 * it takes over the environment, the working directory and the output of the process.
 */
export class InProcessHome extends Home {
  override async run(args: readonly string[], {cwd = this.dir}: {cwd?: string} = {}): Promise<Outcome> {
    const printed = {stdout: '', stderr: ''}
    const restore = takeOverProcess(this.env, cwd, printed)
    try {
      const code = await runCommand(args).catch(error => reported(error, args))
      return {code, signal: null, ...printed}
    } finally {
      restore()
    }
  }

  /** Nothing runs here, and the folder is removed after the file's last test. */
  override async remove(): Promise<void> {}

  /** The exit code and the objects that a command prints with `--json`. */
  // biome-ignore lint/suspicious/noExplicitAny: parsed JSON
  async json(...args: string[]): Promise<{code: number | null; rows: any[]}> {
    const {code, stdout} = await this.run([...args, '--json'])
    return {code, rows: jsonLines(stdout)}
  }
}

async function runCommand(args: readonly string[]): Promise<number> {
  config ??= configFor('wal')
  const loaded = await config
  const words = args.slice(0, 2).filter(word => !word.startsWith('-'))
  const length = loaded.findCommand(words.join(':')) ? words.length : 1
  const found = loaded.findCommand(words.slice(0, length).join(':'))
  if (!found) throw await Reflect.apply(unknownCommand, {}, [{id: words.join(':'), config: loaded}])
  const file = found.relativePath
    ?.slice(1)
    .join('/')
    .replace(/\.mjs$/, '')
  const {default: command} = await import(/* @vite-ignore */ `../../src/cli/${file}.ts`)
  await Object.assign(command, {id: found.id}).run(args.slice(length), loaded)
  return Number(process.exitCode)
}

/** Returns the function that undoes it. */
function takeOverProcess(env: NodeJS.ProcessEnv, cwd: string, printed: {stdout: string; stderr: string}): () => void {
  const before = {env: {...process.env}, cwd: process.cwd(), exitCode: process.exitCode}
  const events = [
    ...SIGNALS.map(name => [process as NodeJS.EventEmitter, name] as const),
    ...STREAMS.map(name => [process[name], 'error'] as const),
  ].map(([emitter, name]) => ({emitter, name, listeners: emitter.listeners(name)}))
  const writes = STREAMS.map(name =>
    vi.spyOn(process[name], 'write').mockImplementation((text, ...rest) => {
      printed[name] += text
      rest.find(one => typeof one === 'function')?.()
      return true
    }),
  )
  setEnvironment(env)
  process.chdir(cwd)
  return () => {
    for (const write of writes) write.mockRestore()
    for (const {emitter, name, listeners} of events)
      for (const added of emitter.listeners(name))
        if (!listeners.includes(added)) emitter.off(name, added as () => void)
    setEnvironment(before.env)
    process.chdir(before.cwd)
    process.exitCode = before.exitCode
  }
}

function setEnvironment(env: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name]
  Object.assign(process.env, env)
}
