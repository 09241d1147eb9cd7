// `wal dump`.
import {basename} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {ChronikError, EXIT, type ExitCode, messageOf} from '../../base/errors.ts'
import {splitGroupName} from '../../base/ids.ts'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {countWithCommas} from '../../base/plural.ts'
import {shellWord} from '../../base/shell-word.ts'
import {keyOf, LogFollower} from '../../engines/disk/follow.ts'
import type {DecodedItem, DumpedFile, Replica} from '../../engines/disk/reader.ts'
import {readSettled} from '../../engines/disk/reread.ts'
import {sanitise} from '../render/sanitise.ts'
import {tildePath} from '../status-table.ts'
import {Decoder} from './decoder.ts'
import {allItems, type IsWanted, itemsAt, lastItems} from './dump-items.ts'
import {DumpOutput} from './dump-output.ts'
import {type Problem, Totals} from './dump-totals.ts'
import {type Inspection, logName, logsOf, pathOf, reopened, replicasOf} from './inspection.ts'
import {ItemPrinter, type PrintOptions} from './item-printer.ts'
import {atWidth, itemLine, itemRow, rowHead} from './item-row.ts'
import {containsText, selectsItem} from './selection.ts'

const POLL_MS = 100
const POLL_MS_MAX = 2_000
/** A reader may have to decode the whole log at each poll. `--follow` then waits this many times as long as it read. */
const IDLE_FACTOR = 3

export interface DumpOptions extends PrintOptions {
  /** `--kind`, as it was typed. */
  kind?: string
  tail?: number
  follow: boolean
  decoder?: string
}

export async function dump(inspection: Inspection, options: DumpOptions): Promise<ExitCode> {
  const replicas = replicasOf(inspection, options.selection.text === undefined ? 'default' : 'all')
  const decoder = options.decoder === undefined ? undefined : await Decoder.start(options.decoder)
  const run = new Dump(inspection, options, decoder)
  const exitCode = await (options.follow ? run.follow(replicas) : run.print(replicas))
  decoder?.close()
  return exitCode
}

class Dump {
  readonly #inspection: Inspection
  readonly #options: DumpOptions
  readonly #output: DumpOutput
  readonly #items: ItemPrinter
  /** The absolute path in the last heading, and the width of the AT column below it. */
  #table: {path: string; width: number} | undefined
  #logs = 0
  #rows = 0
  #exitCode: ExitCode = EXIT.ok

  constructor(inspection: Inspection, options: DumpOptions, decoder: Decoder | undefined) {
    this.#inspection = inspection
    this.#options = options
    this.#output = new DumpOutput(inspection.asJson)
    this.#items = new ItemPrinter(this.#output, options, decoder)
  }

  async print(replicas: readonly Replica[]): Promise<ExitCode> {
    for (const replica of replicas) {
      const files = replica.log.dumpedFiles?.()
      if (files) for (const file of files) await this.#printFile(replica, file)
      else await this.#printLog(replica)
    }
    if (this.#logs > 0 && this.#rows === 0) await this.#output.row(noRowsLine(this.#options))
    const hint = this.#output.asJson ? undefined : this.#otherLogs(replicas)
    if (hint) await this.#output.row(sanitise(hint))
    await this.#output.flush()
    return this.#exitCode
  }

  /** Prints the existing items, then polls the files for new ones. */
  async follow(replicas: readonly Replica[]): Promise<ExitCode> {
    const {tail} = this.#options
    const followed = replicas.map(replica => ({
      replica,
      follower: new LogFollower({from: tail === undefined ? 'start' : 'end'}),
      isWanted: this.#filter(replica),
      /** The tail is read after the follower's first pass, so its second pass may find the same items. */
      printed: new Set<string>(),
    }))
    for (const {replica, follower, isWanted, printed} of tail === undefined ? [] : followed) {
      Array.from(follower.pass(replica.log))
      const log = reopened(this.#inspection.reader, replica)
      for (const item of log ? (await lastItems(log, tail ?? 0, isWanted)).items : []) {
        printed.add(keyOf(item))
        await this.#printLine(replica, item)
      }
    }
    for (;;) {
      const before = process.cpuUsage()
      for (const {replica, follower, isWanted, printed} of followed) {
        const log = reopened(this.#inspection.reader, replica)
        for (const item of log ? follower.pass(log) : [])
          if (item && !(printed.size > 0 && printed.has(keyOf(item))) && (await isWanted(item)))
            await this.#printLine(replica, item)
        printed.clear()
      }
      await this.#output.flush()
      await delay(Math.min(POLL_MS_MAX, Math.max(POLL_MS, (IDLE_FACTOR * process.cpuUsage(before).user) / 1_000)))
    }
  }

  async #printFile(replica: Replica, {file, kind, open}: DumpedFile): Promise<void> {
    const path = pathOf(replica, file)
    const printContent = async (content: object | string): Promise<void> => {
      const isInvalid = typeof content === 'string'
      await this.#heading(replica, path)
      if (this.#output.asJson)
        return this.#output.json(JSON.stringify({file: path, kind, [isInvalid ? 'why' : 'said']: content}))
      const text = isInvalid ? `CANNOT BE READ: ${content}` : JSON.stringify(content)
      return this.#output.row(sanitise(`${basename(path)}  ${text}`), 2)
    }
    try {
      const opened = open()
      if ('log' in opened) await this.#printLog({...replica, log: opened.log})
      else if (this.#options.selection.text === undefined || typeof opened.content === 'string')
        await printContent(opened.content)
    } catch (error) {
      if (error instanceof ChronikError) throw error
      await printContent(messageOf(error))
      this.#exitCode = EXIT.environment
    }
  }

  async #printLog(replica: Replica): Promise<void> {
    const {log} = replica
    const {at, tail, selection} = this.#options
    const totals = new Totals()
    const filter = this.#filter(replica)
    const isWanted: IsWanted = item => {
      totals.take(item)
      return filter(item)
    }
    const rowsBefore = this.#rows
    let isWhole = true
    this.#logs++
    if (tail === undefined)
      for (const item of at === undefined ? allItems(log) : itemsAt(log, at, one => selectsItem(selection, one))) {
        const wanted = isWanted(item)
        if (wanted === true || (wanted && (await wanted))) await this.#printRow(replica, item)
      }
    else {
      const last = await lastItems(log, tail, isWanted)
      for (const item of last.items) await this.#printRow(replica, item)
      isWhole = last.isWhole
    }
    const hasRows = this.#rows > rowsBefore
    if (
      this.#output.asJson ||
      at !== undefined ||
      (!hasRows && (selection.text !== undefined || !log.segments?.length))
    )
      return
    if (!hasRows) await this.#heading(replica, pathOf(replica, log.segments?.[0].file ?? ''))
    const marksShown = selection.kinds.has('BatchMark')
    const line = isWhole
      ? totals.wholeLog(log, {marksShown, judged: await judgedDamage(replica)})
      : totals.endOfLog(log)
    await this.#output.row(sanitise(line))
  }

  #filter(replica: Replica): IsWanted {
    const {selection} = this.#options
    const {text} = selection
    return item =>
      selectsItem(selection, item) && (text === undefined || containsText(text, item, pathOf(replica, item.file)))
  }

  #printRow(replica: Replica, found: DecodedItem): Promise<void> {
    this.#rows++
    return this.#items.print(replica, found, async (item, description) => {
      const path = pathOf(replica, item.file)
      if (this.#table?.path !== path) await this.#output.line(rowHead(await this.#heading(replica, path)))
      const width = this.#table?.width ?? 0
      await this.#output.row(itemRow(item, replica.log, width, description), rowHead(width).indexOf('WHAT'))
    })
  }

  #printLine(replica: Replica, found: DecodedItem): Promise<void> {
    const {node, log} = replica
    const label = node === undefined || this.#options.selection.text !== undefined ? titleOf(replica) : `n${node}`
    return this.#items.print(replica, found, (item, description) =>
      this.#output.row(
        itemLine({...item, file: pathOf(replica, item.file)}, log, label, description),
        label.length + 2,
      ),
    )
  }

  /** Returns the width of the AT column. */
  async #heading(replica: Replica, path: string): Promise<number> {
    if (this.#table) await this.#output.line('')
    this.#table = {path, width: atWidth(linkedFiles.stat(path)?.size ?? 0)}
    await this.#output.heading(titleOf(replica), tildePath(path))
    return this.#table.width
  }

  /** A node stands for its metadata log, which is not where most brokers keep what clients have written. */
  #otherLogs(replicas: readonly Replica[]): string | undefined {
    const {reader, group} = this.#inspection
    const [first] = replicas
    if (group !== undefined || first.node === undefined || this.#options.selection.text !== undefined) return undefined
    const others = logsOf(reader, first).filter(log => log.group !== first.log.group && !log.isAuxiliary)
    const example = others.find(log => !log.group.startsWith('_')) ?? others.at(0)
    if (!example) return undefined
    const {topic, partition} = splitGroupName(example.group)
    const flags = `-t ${shellWord(topic)}${partition === 0 ? '' : ` --partition ${partition}`}`
    return `This is the metadata log. ${first.label} has ${countWithCommas(others.length, 'other log')}: try ${flags}.`
  }
}

function titleOf({node, log}: Replica): string {
  return node === undefined ? logName(log) : `n${node}  ${logName(log)}`
}

/** A running node may be in the middle of a write, so a log with damage is read again. */
async function judgedDamage({log}: Replica): Promise<Problem[] | undefined> {
  if (!log.judgeDamage) return undefined
  const [problems] = await readSettled([log], {
    read: () => (log.reopen?.() ?? log).judgeDamage?.() ?? [],
    isSuspect: found => found.some(({problem}) => problem === 'corrupt'),
    version: () => log.version?.(),
  })
  return problems
}

/** What a dump prints in place of its rows, if it has none. */
function noRowsLine({selection, at, tail, kind}: DumpOptions): string {
  const flags = {
    '--index': selection.index,
    '--grep': selection.text,
    '--at': at,
    '--kind': kind,
    '--tail': tail === 0 ? tail : undefined,
  }
  const given = Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : flag))
  return given.length > 0 ? `No record matches ${given.join(' and ')}.` : 'No records.'
}
