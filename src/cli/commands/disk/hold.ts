import {Flags, type Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {DiskFaultCommand} from '../../disk-fault.ts'

export default class DiskHold extends DiskFaultCommand {
  static override summary = 'Block the next fsync or write of an external broker, or every fsync, until heal.'
  static override usage = 'NODES [--on sync|write | --every-sync] [--file PATTERN] [--for DUR]'
  static override examples = ["chronik disk hold 2 --file '*.log'", 'chronik kill 2 --power-loss']
  static override flags = {
    ...DiskFaultCommand.flags,
    on: Flags.string({options: ['sync', 'write'], default: 'sync', summary: 'operation to hold (default: sync)'}),
    'every-sync': Flags.boolean({
      exclusive: ['on'],
      summary: 'hold every fsync of unsynced data, and every write with O_DSYNC',
    }),
  }

  protected execute(flags: Interfaces.InferredFlags<typeof DiskHold.flags>): Promise<ExitCode> {
    const hold = flags.on as 'sync' | 'write'
    return this.inject(flags, 'hold', flags['every-sync'] ? {holdsSyncs: true} : {hold})
  }
}
