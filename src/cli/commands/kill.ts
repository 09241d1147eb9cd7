import {constants} from 'node:os'
import {Flags, type Interfaces} from '@oclif/core'
import {type ExitCode, UsageError} from '../../base/errors.ts'
import {nearest} from '../../base/nearest.ts'
import {requireCrashPoint} from '../../cluster/faults/crash-point.ts'
import {isFilePoint, parseFilePoint} from '../../cluster/faults/file-point.ts'
import {readCluster} from '../../cluster/supervisor/registry.ts'
import {whenHolds} from '../../cluster/supervisor/verbs/when.ts'
import {contractOf} from '../../engines/index.ts'
import {duration, integer} from '../base.ts'
import {FaultCommand} from '../fault.ts'
import {fileSystemFlag} from '../file-system.ts'
import {nodeFlags, requiredSelector} from '../nodes.ts'
import {seedFlag} from '../seed.ts'

export default class Kill extends FaultCommand {
  static override summary = 'Kill nodes (SIGKILL) and report the election time.'
  static override usage =
    'NODES [-s SIGNAL] [--power-loss [--seed S | --lose-all] [--file-system FS]] [--at POINT] [--when EXPR] [--for DUR] [--repeat N]'
  static override examples = [
    'chronik kill --leader',
    'chronik kill 2 --for 5s',
    'chronik kill --leader -t orders --partition 1',
    'chronik kill --all --power-loss',
    'chronik kill 2 --at metadata-wal.sync.before',
    "chronik kill 2 --at 'before:fsync:*.log:3' --power-loss",
    "chronik kill --leader --when 'hardstate.term>=3'",
  ]
  static override flags = {
    ...nodeFlags,
    signal: Flags.string({char: 's', helpValue: 'SIGNAL', summary: 'send this signal instead of SIGKILL'}),
    'power-loss': Flags.boolean({
      summary: 'simulate a power loss, which discards some unsynced data (requires cluster up --disk lossy)',
      exclusive: ['signal'],
    }),
    seed: seedFlag({
      summary: 'random seed that selects the data to discard',
      dependsOn: ['power-loss'],
    }),
    'lose-all': Flags.boolean({
      summary: 'discard all unsynced data',
      dependsOn: ['power-loss'],
      exclusive: ['seed'],
    }),
    'file-system': fileSystemFlag({dependsOn: ['power-loss'], exclusive: ['strict-names']}),
    'strict-names': Flags.boolean({
      summary: 'the same as --file-system posix',
      dependsOn: ['power-loss'],
    }),
    for: duration({summary: 'restart the nodes after this duration'}),
    at: Flags.string({
      helpValue: 'POINT',
      summary: 'crash at a named point, or at before|after:CALL[:PATTERN[:N]] (see fault points)',
    }),
    when: Flags.string({
      helpValue: 'EXPR',
      summary: 'kill when a condition is met, such as hardstate.term>=3 or entry.index=120',
    }),
    repeat: integer({
      min: 1,
      max: 1_000,
      summary: 'repeat N times, selecting the nodes again each time (requires --for)',
    }),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Kill.flags>): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, 'kill')
    if (flags.repeat !== undefined && flags.repeat > 1 && flags.for === undefined)
      throw new UsageError(
        '--repeat requires --for, so that the nodes restart between kills',
        'chronik kill --leader --for 3s --repeat 5',
      )
    const {at, when} = flags
    if (at !== undefined && flags.signal !== undefined)
      throw new UsageError('--at always uses SIGKILL and cannot be combined with --signal')
    if (at !== undefined && isFilePoint(at)) parseFilePoint(at)
    else if (at !== undefined) requireCrashPoint(at, contractOf(readCluster(this.place()).spec ?? {}))
    if (when !== undefined) whenHolds(when)
    // The supervisor times out first, so that it can report the outcome.
    const waitMs = at === undefined && when === undefined ? undefined : this.timeoutMs
    const signal = flags.signal === undefined ? undefined : signalName(flags.signal)
    return this.perform(
      {
        do: 'kill',
        who,
        signal,
        powerLoss: flags['power-loss'],
        seed: flags.seed,
        losesAll: flags['lose-all'],
        fileSystem: flags['file-system'],
        strictNames: flags['strict-names'],
        forMs: flags.for,
        repeat: flags.repeat,
        at,
        when,
        timeoutMs: this.waitLimitMs,
        waitMs,
      },
      ((flags.for ?? 0) + (waitMs ?? 0)) * (flags.repeat ?? 1),
    )
  }
}

/** `SIGTERM`, `term` and `15` are the same signal. */
function signalName(text: string): string {
  const names = Object.keys(constants.signals)
  const byNumber = /^\d+$/.test(text)
    ? names.find(name => constants.signals[name as NodeJS.Signals] === Number(text))
    : undefined
  const upper = text.toUpperCase()
  const found = byNumber ?? names.find(name => name === upper || name === `SIG${upper}`)
  if (found) return found
  const like = nearest(upper.startsWith('SIG') ? upper : `SIG${upper}`, names)
  throw new UsageError(`Unknown signal "${text}".${like ? ` Did you mean: ${like}` : ''}`)
}
