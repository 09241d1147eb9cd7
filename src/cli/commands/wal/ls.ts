import type {Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {keepHeapSmall} from '../../../base/tuning/small-heap.ts'
import {InspectCommand, logFlags, readerFlag} from '../../wal/inspect-command.ts'
import {ls} from '../../wal/verify.ts'

export default class WalLs extends InspectCommand {
  static override summary = 'List log files with their size, content and state. Read-only.'
  static override usage = '[RUN] [NODES|PATH...] [-t T --partition P]'
  static override examples = ['chronik wal ls', 'chronik wal ls 2 -t orders', 'chronik wal ls ./node1/wal']
  static override strict = false
  static override flags = {...logFlags, engine: readerFlag}

  protected async execute(flags: Interfaces.InferredFlags<typeof WalLs.flags>): Promise<ExitCode> {
    keepHeapSmall()
    const inspection = await this.inspect(flags)
    return ls(inspection)
  }
}
