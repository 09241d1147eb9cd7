import {Flags, type Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {DiskFaultCommand} from '../../disk-fault.ts'

export default class DiskEio extends DiskFaultCommand {
  static override summary = "Make a running node's disk operations fail with EIO."
  static override usage = 'NODES [--on sync|write|read] [--once] [--file PATTERN] [--for DUR]'
  static override examples = ['chronik disk eio 2 --once', 'chronik disk eio --leader --on write']
  static override flags = {
    ...DiskFaultCommand.flags,
    on: Flags.string({
      options: ['sync', 'write', 'read'],
      default: 'sync',
      summary: 'operation to fail (default: sync)',
    }),
    once: Flags.boolean({summary: 'fail only the next operation'}),
  }

  protected execute(flags: Interfaces.InferredFlags<typeof DiskEio.flags>): Promise<ExitCode> {
    const on = flags.on as 'sync' | 'write' | 'read'
    return this.inject(flags, 'eio', {eio: {on, ...(flags.once ? {times: 1} : {})}})
  }
}
