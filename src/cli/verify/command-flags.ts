// The flags with which `verify crash-points` tests a command.
import {UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {shellWord} from '../../base/shell-word.ts'
import {COMMAND_PARTS} from '../../lab/request.ts'
import {CRASH_POINTS, isLabFile} from '../../run/suites.ts'
import {withAbsolutePrograms} from '../../search/crash/subjects/directory/shell-programs.ts'
import type {VerifyFlags} from './flags.ts'

const EXAMPLE = 'chronik crash --run ./save.sh --check ./check.sh'
const CLUSTER_FLAGS: ReadonlyArray<keyof VerifyFlags> = [
  'nodes',
  'controllers',
  'engine',
  'binary',
  'kafka-home',
  'config',
  'set',
  'workload',
  'plant',
  'promise',
  'rate',
]

/**
 * Returns the flag that an error message names. `--adapter`, `--run` and `--check` are preferred to `--setup`, because
 * they say more clearly what the user wants to test.
 */
function givenPart(flags: VerifyFlags): (typeof COMMAND_PARTS)[number] | undefined {
  const given = COMMAND_PARTS.filter(part => flags[part] !== undefined)
  return given.includes('adapter') ? 'adapter' : (given.find(part => part !== 'setup') ?? given.at(0))
}

/** A lab may have a command of its own, so its flags need not be complete. */
export function requireValidCommand(flags: VerifyFlags, suite: string, isNamedCluster: boolean): void {
  const first = givenPart(flags) ?? (flags['command-timeout'] === undefined ? undefined : 'command-timeout')
  if (first === undefined) return
  if (suite !== CRASH_POINTS && !isLabFile(suite))
    throw new UsageError(`--${first} is not for verify ${suite}.`, EXAMPLE)
  const empty = COMMAND_PARTS.find(part => flags[part]?.trim() === '')
  if (empty) throw new UsageError(`--${empty} is empty.`, EXAMPLE)
  if (flags.adapter !== undefined && (flags.run ?? flags.check) !== undefined)
    throw new UsageError('--adapter takes the place of --run and --check: chronik supplies the workload and the check.')
  const missing = (['run', 'check'] as const).find(part => flags[part] === undefined)
  if (missing && first !== 'adapter' && !isLabFile(suite))
    throw new UsageError(`--${first} requires --${missing}.`, EXAMPLE)
  const other = isNamedCluster ? 'cluster' : CLUSTER_FLAGS.find(flag => flags[flag] !== undefined)
  if (other) throw new UsageError(`--${first} tests a command without a cluster, so --${other} does not apply.`)
}

/** `extra`: the arguments that are neither flags nor suites. */
export function requireQuotedCommands(flags: VerifyFlags, extra: readonly string[]): void {
  const part = givenPart(flags)
  if (part === undefined || extra.length === 0) return
  const example = `--${part} ${shellWord(`${flags[part]} ${extra[0]} …`)}`
  throw new UsageError(
    `Unexpected argument "${oneLine(extra[0])}". Quote a command of several words: ${oneLine(example)}`,
  )
}

/** With absolute paths, so that the run can be repeated from any directory. */
export function commandFlagsOf(flags: VerifyFlags): Pick<VerifyFlags, 'setup' | 'run' | 'check'> {
  const [setup, run, check] = COMMAND_PARTS.map(part => flags[part] && withAbsolutePrograms(flags[part], process.cwd()))
  return {setup, run, check}
}
