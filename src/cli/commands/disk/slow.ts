import {Flags, type Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {duration} from '../../base.ts'
import {DiskFaultCommand} from '../../disk-fault.ts'

const SLOW_MS = 200

export default class DiskSlow extends DiskFaultCommand {
  static override summary = 'Delay every fsync or write on a running node.'
  static override usage = 'NODES [--on sync|write] [--by DUR] [--file PATTERN] [--for DUR]'
  static override examples = ['chronik disk slow 2 --by 500ms', 'chronik disk slow --leader --for 10s']
  static override flags = {
    ...DiskFaultCommand.flags,
    on: Flags.string({options: ['sync', 'write'], default: 'sync', summary: 'operation to delay (default: sync)'}),
    by: duration({summary: 'delay per operation (default: 200ms)'}),
  }

  protected execute(flags: Interfaces.InferredFlags<typeof DiskSlow.flags>): Promise<ExitCode> {
    const delayMs = Math.round(flags.by ?? SLOW_MS)
    return this.inject(flags, 'slow', flags.on === 'write' ? {writeDelayMs: delayMs} : {syncDelayMs: delayMs})
  }
}
