import {Flags} from '@oclif/core'
import type {DiskFaults} from '../base/contracts/inside.ts'
import type {ExitCode} from '../base/errors.ts'
import {parseFilePattern} from '../cluster/faults/file-point.ts'
import {duration} from './base.ts'
import {FaultCommand} from './fault.ts'
import {type NodeChoice, nodeFlags, requiredSelector} from './nodes.ts'

/** The base of `disk full`, `eio`, `slow` and `hold`, which act on running nodes. */
export abstract class DiskFaultCommand extends FaultCommand {
  static override flags = {
    ...nodeFlags,
    file: Flags.string({helpValue: 'PATTERN', summary: "affect only these files, such as '*.log' (external brokers)"}),
    for: duration({summary: 'heal the fault after this duration'}),
  }

  protected inject(
    flags: NodeChoice & {file?: string; for?: number},
    verb: string,
    trouble: DiskFaults,
  ): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, `disk ${verb}`)
    const file = flags.file === undefined ? undefined : parseFilePattern(flags.file)
    return this.perform({do: 'disk', who, trouble: {...trouble, file}, forMs: flags.for})
  }
}
