import {Flags, type Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {DiskFaultCommand} from '../../disk-fault.ts'

export default class DiskHold extends DiskFaultCommand {
  static override summary = 'Block the next fsync or write of an external broker until heal.'
  static override usage = 'NODES [--on sync|write] [--file PATTERN] [--for DUR]'
  static override examples = ["chronik disk hold 2 --file '*.log'", 'chronik kill 2 --power-loss']
  static override flags = {
    ...DiskFaultCommand.flags,
    on: Flags.string({options: ['sync', 'write'], default: 'sync', summary: 'operation to hold (default: sync)'}),
  }

  protected execute(flags: Interfaces.InferredFlags<typeof DiskHold.flags>): Promise<ExitCode> {
    return this.inject(flags, 'hold', {hold: flags.on as 'sync' | 'write'})
  }
}
