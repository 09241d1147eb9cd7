import type {Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {diff} from '../../wal/diff.ts'
import {InspectCommand, logFlags, readerFlag} from '../../wal/inspect-command.ts'

export default class WalDiff extends InspectCommand {
  static override summary = 'Compare replicas and show where they first diverge. Read-only.'
  static override usage = '[RUN] [NODES|PATH...] [-t T --partition P]'
  static override examples = [
    'chronik wal diff',
    'chronik wal diff 1 2',
    'chronik wal diff latest',
    'chronik wal diff ./before/node1 ./after/node1',
    'chronik wal diff ./kafka1/orders-0 ./kafka2/orders-0',
  ]
  static override strict = false
  static override flags = {...logFlags, engine: readerFlag}
  protected override readonly namesAbsentNodes = true

  protected async execute(flags: Interfaces.InferredFlags<typeof WalDiff.flags>): Promise<ExitCode> {
    const inspection = await this.inspect(flags)
    return diff(inspection)
  }
}
