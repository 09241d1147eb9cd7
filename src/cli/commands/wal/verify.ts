import {Flags, type Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {keepHeapSmall} from '../../../base/tuning/small-heap.ts'
import {integer} from '../../base.ts'
import {InspectCommand, logFlags, readerFlag} from '../../wal/inspect-command.ts'
import {verify} from '../../wal/verify.ts'

export default class WalVerify extends InspectCommand {
  static override summary =
    'Check a data directory: will the node start, what is damaged, and how to repair it. Read-only.'
  static override usage = '[RUN] [NODES|PATH...] [--step N] [--strict] [--all]'
  static override examples = [
    'chronik wal verify /var/lib/etcd',
    'chronik wal verify ./kafka-logs --step 1',
    'chronik wal verify 2 --strict',
  ]
  static override strict = false
  static override flags = {
    ...logFlags,
    engine: readerFlag,
    all: Flags.boolean({summary: 'also list the logs that are OK, and every file that is NOT CHECKED'}),
    step: integer({min: 1, max: 99, exclusive: ['json'], summary: 'print only this repair step, with its commands'}),
    strict: Flags.boolean({summary: 'exit 1 for TORN, AMBIGUOUS and WARNING, and 3 for data that is NOT CHECKED'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof WalVerify.flags>): Promise<ExitCode> {
    keepHeapSmall()
    // Here --all is no selector. All nodes are the default anyway.
    const inspection = await this.inspect({...flags, all: false})
    return verify(inspection, flags)
  }
}
