import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {keepHeapSmall} from '../../../base/tuning/small-heap.ts'
import {integer} from '../../base.ts'
import {dump} from '../../wal/dump.ts'
import {InspectCommand, logFlags, readerFlag} from '../../wal/inspect-command.ts'
import {listOpenTransactions} from '../../wal/open-transactions.ts'
import {kindsOf, rangeOf, type Selection} from '../../wal/selection.ts'

const TAIL_MAX = 1_000_000

export default class WalDump extends InspectCommand {
  static override summary = 'Print the entries and records of a log. Read-only.'
  static override usage =
    '[RUN] [NODES|PATH...] [-t T --partition P] [--kind LIST] [--index A..B] [--grep TEXT] [--at OFFSET] [--tail N] [--hex] [--raw] [-f] [--decoder CMD] [--open-transactions]'
  static override examples = [
    'chronik wal dump 2 --tail 5',
    'chronik wal dump --leader --kind hardstate',
    'chronik wal dump -t orders --partition 1 --index 10..20',
    'chronik wal dump 1 --grep order-42',
    'chronik wal dump latest 2 --grep order-42',
    'chronik wal dump ./wal_0_0.log --at 3496 --hex',
    'chronik wal dump ./kafka-logs --open-transactions',
  ]
  static override strict = false
  static override flags = {
    ...logFlags,
    engine: readerFlag,
    kind: Flags.string({
      helpValue: 'LIST',
      summary: 'kinds of record to print: entry, hardstate, confstate, snapshot, mark, opaque, all',
    }),
    index: Flags.string({helpValue: 'A..B', summary: 'print only these Raft indexes, Kafka offsets or NATS sequences'}),
    grep: Flags.string({helpValue: 'TEXT', summary: 'print only records that contain this text, from all logs'}),
    at: integer({helpValue: 'OFFSET', summary: 'print the records at this byte position'}),
    tail: integer({helpValue: 'N', max: TAIL_MAX, summary: 'print only the last N records (Kafka: batches per file)'}),
    hex: Flags.boolean({summary: 'add a hex dump of each record or batch'}),
    raw: Flags.boolean({summary: 'print payloads in hex instead of decoding them'}),
    decoder: Flags.string({
      helpValue: 'CMD',
      summary: 'decode payloads with a program: one JSON line in, one line out',
    }),
    follow: Flags.boolean({char: 'f', summary: 'keep printing new records until Ctrl-C'}),
    'open-transactions': Flags.boolean({summary: 'list Kafka transactions that have no commit or abort'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof WalDump.flags>): Promise<ExitCode> {
    keepHeapSmall()
    if (flags.at !== undefined && (flags.follow || flags.tail !== undefined))
      throw new UsageError('--at cannot be combined with --tail or --follow.')
    if (flags.grep === '') throw new UsageError('--grep needs the text to search for.')
    const openTransactions = flags['open-transactions']
    const conflict = ['kind', 'index', 'grep', 'at', 'tail', 'hex', 'raw', 'decoder', 'follow'].find(name =>
      this.typed.has(name),
    )
    if (openTransactions && conflict) throw new UsageError(`--open-transactions cannot be combined with --${conflict}.`)
    const selection: Selection = {
      kinds: kindsOf(flags.kind, this.asJson || flags.at !== undefined),
      index: flags.index === undefined ? undefined : rangeOf(flags.index, '--index'),
      text: flags.grep,
    }
    const inspection = await this.inspect(flags)
    if (openTransactions) return listOpenTransactions(inspection)
    this.exitOnClosedPipe()
    if (flags.follow) this.onInterrupt(() => this.leave(EXIT.ok))
    return dump(inspection, {...flags, selection})
  }
}
