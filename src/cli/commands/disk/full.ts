import type {Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {DiskFaultCommand} from '../../disk-fault.ts'

export default class DiskFull extends DiskFaultCommand {
  static override summary = 'Simulate a full disk on a running node: writes fail with ENOSPC.'
  static override usage = 'NODES [--file PATTERN] [--for DUR]'
  static override examples = ['chronik disk full 2 --for 10s', 'chronik disk full --leader']
  static override flags = {...DiskFaultCommand.flags}

  protected execute(flags: Interfaces.InferredFlags<typeof DiskFull.flags>): Promise<ExitCode> {
    return this.inject(flags, 'full', {roomBytes: 0})
  }
}
