import type {Interfaces} from '@oclif/core'
import type {ExitCode} from '../../base/errors.ts'
import {duration} from '../../cli/base.ts'
import {DiskFaultCommand} from '../../cli/disk-fault.ts'

const SLOW_MS = 200

export default class DiskSlow extends DiskFaultCommand {
  static override summary = 'Delay every fsync on a running node.'
  static override usage = 'NODES [--by DUR] [--for DUR]'
  static override examples = ['chronik disk slow 2 --by 500ms', 'chronik disk slow --leader --for 10s']
  static override flags = {...DiskFaultCommand.flags, by: duration({summary: 'delay per fsync (default: 200ms)'})}

  protected execute(flags: Interfaces.InferredFlags<typeof DiskSlow.flags>): Promise<ExitCode> {
    return this.inject(flags, 'slow', {syncDelayMs: Math.round(flags.by ?? SLOW_MS)})
  }
}
