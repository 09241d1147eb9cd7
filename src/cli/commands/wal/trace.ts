import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {countWithCommas} from '../../../base/plural.ts'
import {parseFilePattern} from '../../../cluster/faults/file-point.ts'
import {pathMatcher} from '../../../disk/tracer/sites.ts'
import {BaseCommand, integer} from '../../base.ts'
import {Printer} from '../../render/printer.ts'
import {terminalColumns} from '../../terminal.ts'
import {nodeTraces} from '../../wal/node-traces.ts'
import {isNotDurable, TraceReader, type TraceRow} from '../../wal/trace-reader.ts'
import {type TraceLayout, traceHeading, traceJson, traceLine} from '../../wal/trace-text.ts'

/** Leaves space for the numbers that `--follow` reaches. */
const FOLLOW_DIGITS = 5

export default class WalTrace extends BaseCommand {
  static override summary = 'Print the file operations of an external broker, and what is not yet durable. Read-only.'
  static override usage = '[NODE]... [--file PATTERN] [--unsynced] [--tail N] [-f]'
  static override examples = [
    'chronik wal trace 2 --tail 20',
    'chronik wal trace 2 --unsynced',
    "chronik wal trace --file '*.log' --follow",
  ]
  static override strict = false
  static override flags = {
    file: Flags.string({helpValue: 'PATTERN', summary: "print only operations on these files, such as '*.log'"}),
    unsynced: Flags.boolean({summary: 'print only the changes that no sync has made durable'}),
    tail: integer({helpValue: 'N', summary: 'print only the last N operations'}),
    follow: Flags.boolean({char: 'f', summary: 'keep printing new operations until Ctrl-C'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof WalTrace.flags>): Promise<ExitCode> {
    const isWanted = filterOf(flags)
    const cluster = this.existing()
    const traces = nodeTraces(cluster, this.words, 'wal trace')
    const readers = traces.map(trace => new TraceReader(trace))
    const read = (): TraceRow[] => merged(readers.map(reader => reader.read()))
    const all = read()
    const wanted = all.filter(isWanted)
    const layout: TraceLayout = {
      showsNode: traces.length > 1,
      digits: Math.max(String(all.length).length, flags.follow ? FOLLOW_DIGITS : 1),
      width: terminalColumns(),
      colour: this.colour,
    }
    const format = (row: TraceRow): string => (this.asJson ? JSON.stringify(traceJson(row)) : traceLine(row, layout))
    this.exitOnClosedPipe()
    const printer = new Printer()
    if (!this.asJson && !this.quiet && (wanted.length > 0 || flags.follow)) await printer.line(traceHeading(layout))
    for (const row of wanted.slice(Math.max(0, wanted.length - (flags.tail ?? Infinity))))
      await printer.line(format(row))
    await printer.flush()
    for (const {node, trace} of traces)
      if (trace.whyIncomplete) this.err(`Some operations of n${node} could not be recorded: ${trace.whyIncomplete}.`)
    if (flags.follow)
      return this.follow(() => {
        const rows = read().filter(isWanted)
        if (rows.length > 0) this.verbatim(rows.map(format).join('\n'))
      }, cluster.name)
    if (this.asJson || this.quiet) return EXIT.ok
    const unsynced = readers.reduce((sum, reader) => sum + reader.unsynced, 0)
    this.out(
      `${countWithCommas(all.length, 'operation')} traced, ${countWithCommas(unsynced, 'change')} not yet durable.`,
    )
    if (readers.some(reader => reader.hasMappings)) this.out('Writes to memory-mapped files are not shown.')
    return EXIT.ok
  }
}

/** Starts and power losses concern every file. */
function filterOf({file, unsynced}: {file?: string; unsynced: boolean}): (row: TraceRow) => boolean {
  const matches = file === undefined ? undefined : pathMatcher(parseFilePattern(file))
  return row => {
    const isEvent = row.operation.kind === 'start' || row.operation.kind === 'power-loss'
    return (!unsynced || isNotDurable(row)) && (!matches || isEvent || matches(row.operation))
  }
}

/** A single trace keeps its order, even if the wall clock has jumped. */
function merged(traces: TraceRow[][]): TraceRow[] {
  return traces.length === 1 ? traces[0] : traces.flat().sort((a, b) => a.wallMs - b.wallMs)
}
