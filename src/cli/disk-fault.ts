import type {ExitCode} from '../base/errors.ts'
import type {DiskFaults} from '../contracts/inside.ts'
import {duration} from './base.ts'
import {FaultCommand} from './fault.ts'
import {type NodeChoice, nodeFlags, requiredSelector} from './nodes.ts'

/** The base of `disk full`, `disk eio` and `disk slow`, which act on running nodes. */
export abstract class DiskFaultCommand extends FaultCommand {
  static override flags = {...nodeFlags, for: duration({summary: 'heal the fault after this duration'})}

  protected inject(flags: NodeChoice & {for?: number}, verb: string, trouble: DiskFaults): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, `disk ${verb}`)
    return this.perform({do: 'disk', who, trouble, forMs: flags.for})
  }
}
