import {Flags, type Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {keepHeapSmall} from '../../../base/tuning/small-heap.ts'
import {InspectCommand, logFlags, readerFlag} from '../../wal/inspect-command.ts'
import {verify} from '../../wal/verify.ts'

export default class WalVerify extends InspectCommand {
  static override summary = 'Check a WAL or a Kafka data directory for damage. Read-only.'
  static override usage = '[RUN] [NODES|PATH...] [-t T --partition P] [--strict] [--all]'
  static override examples = ['chronik wal verify', 'chronik wal verify 2 --strict', 'chronik wal verify ./kafka-logs']
  static override strict = false
  static override flags = {
    ...logFlags,
    engine: readerFlag,
    all: Flags.boolean({summary: 'also list the logs that are OK, and every file that is NOT CHECKED'}),
    strict: Flags.boolean({summary: 'exit 1 for TORN, AMBIGUOUS and WARNING, and 3 for data that is NOT CHECKED'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof WalVerify.flags>): Promise<ExitCode> {
    keepHeapSmall()
    // Here --all is no selector. All nodes are the default anyway.
    const inspection = await this.inspect({...flags, all: false})
    return verify(inspection, flags)
  }
}
