// Finds rabbitmq-server and its Erlang.
import {existsSync, readdirSync, readFileSync, realpathSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {isProgram, onPath} from '../../base/io/node/on-path.ts'
import {oneLine} from '../../base/one-line.ts'
import {type EngineOptions, isOlder} from '../api.ts'

const PROGRAM = 'rabbitmq-server'
/** The first release that keeps its metadata in Raft by default. */
const OLDEST_RELEASE = '4.2.0'
const HOW_TO_GET = `Install RabbitMQ ${OLDEST_RELEASE} or later (conda-forge's rabbitmq-server, Homebrew's rabbitmq, or rabbitmq.com/docs/download), or pass --binary PATH.`

export interface Server {
  script: string
  release: string
  /** The directory of `erl` and `erlc`. */
  erlangDir: string
}

export function findServer({binary}: EngineOptions): Server {
  const named = binary ?? onPath(PROGRAM)
  if (!named) throw unavailable(`${PROGRAM} is not on PATH. ${HOW_TO_GET}`)
  if (!isProgram(named)) throw unavailable(`${named} is not an executable file.`)
  // Packages put a wrapper on PATH that changes the user or the directory.
  const wrapped = ['bin', 'sbin'].map(dir => join(named, '../../lib/rabbitmq', dir, PROGRAM))
  const script = realpathSync((named.endsWith(PROGRAM) && wrapped.find(isProgram)) || named)
  const release = releaseIn(join(script, '../../plugins'))
  if (!release) throw unavailable(`${named} is not the ${PROGRAM} script of a RabbitMQ installation.`)
  if (isOlder(release, OLDEST_RELEASE)) throw unavailable(`${named} is RabbitMQ ${release}. ${HOW_TO_GET}`)
  const ofSamePrefix = join(script, '../../../../bin/erlc')
  const compiler = isProgram(ofSamePrefix) ? ofSamePrefix : onPath('erlc')
  if (!compiler) throw unavailable("RabbitMQ needs Erlang's erl and erlc on PATH.")
  return {script, release, erlangDir: dirname(compiler)}
}

function releaseIn(plugins: string): string | undefined {
  const names = existsSync(plugins) ? readdirSync(plugins) : []
  return names.map(name => /^rabbit-(\d+\.\d+\.\d+)/.exec(name)?.[1]).find(Boolean)
}

/** Compiles `dir/NAME.erl`, unless this Erlang has compiled the same text before. */
export async function compile({erlangDir}: Server, dir: string, name: string): Promise<void> {
  const stampFile = join(dir, `${name}.compiled`)
  const stamp = `${erlangDir}\n${readFileSync(join(dir, `${name}.erl`), 'utf8')}`
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp) return
  const {execa} = await import('execa')
  const {all, failed} = await execa(join(erlangDir, 'erlc'), [`${name}.erl`], {cwd: dir, all: true, reject: false})
  if (failed) throw unavailable(`Erlang cannot compile ${name}.erl: ${all}`)
  writeFileSync(stampFile, stamp)
}

function unavailable(message: string): ChronikError {
  return new ChronikError('CHRONIK_ENGINE_MISSING', EXIT.environment, oneLine(message))
}
