// `wal dump` and `hardstate` for files that an engine file's `disk` function decodes.
import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {ChronikError, EXIT, type ExitCode, messageOf, UsageError} from '../../base/errors.ts'
import type {GroupName} from '../../base/ids.ts'
import type {DecodedDisk, DiskReader} from '../../engines/disk-reader.ts'
import {contractOf, type EngineRef, ownDiskReader} from '../../engines/index.ts'
import {readSettled} from '../../inspect/reread.ts'
import {hardStateWords} from '../../judge/words.ts'
import {Printer} from '../render/printer.ts'
import {sanitise} from '../render/sanitise.ts'
import {columns} from '../terminal.ts'
import type {DumpOptions, HardStateOptions, Inspection, Inspector, LiveState} from './inspector.ts'
import type {Target} from './targets.ts'

interface Row {
  target: Target
  disk?: DecodedDisk['hardState']
  live?: LiveState
  error?: string
  verdict?: 'same' | 'DIFFERS' | 'unknown'
}

export async function engineInspector(engine: EngineRef, targets: readonly Target[]): Promise<Inspector> {
  const read = await ownDiskReader(engine)
  if (read) return new EngineInspector(read, targets, contractOf(engine).metadataGroup)
  const message = `chronik cannot decode these files: ${engine.engine} has no \`disk\` function.`
  throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message)
}

class EngineInspector implements Inspector {
  readonly #reader: DiskReader
  readonly #targets: readonly Target[]
  readonly #group: GroupName

  constructor(reader: DiskReader, targets: readonly Target[], group: GroupName) {
    this.#reader = reader
    this.#targets = targets
    this.#group = group
  }

  ls = (): never => unsupported('wal ls')
  verify = (): never => unsupported('wal verify')
  diff = (): never => unsupported('wal diff')

  async dump({asJson, group}: Inspection, options: DumpOptions): Promise<ExitCode> {
    const {at, hex, raw, follow, decoder, openTransactions} = options
    refuseFlags({topic: group, at, hex, raw, follow, decoder, 'open-transactions': openTransactions})
    const printer = new Printer()
    for (const target of this.#targets) {
      const records = selected(this.#read(target), options)
      if (!asJson) await printer.line(sanitise(target.name))
      for (const record of options.tail === undefined ? records : last(records, options.tail)) {
        const {text, ...fields} = record
        const json = {node: target.node, group: this.#group, ...fields, file: join(target.path, record.file)}
        await printer.line(
          asJson ? JSON.stringify(json) : sanitise(`  ${record.file}@${record.at}  ${record.kind}  ${text}`),
        )
      }
    }
    await printer.flush()
    return EXIT.ok
  }

  async hardState(inspection: Inspection, {history, liveState}: HardStateOptions): Promise<ExitCode> {
    refuseFlags({topic: inspection.group, history})
    const rows = await readSettled<Target, Row>(this.#targets, {
      read: async target =>
        this.#row(target, target.node === undefined ? undefined : await liveState(target.node, this.#group)),
      isSuspect: row => row.live !== undefined && row.verdict !== 'same',
      version: () => undefined,
    })
    if (!inspection.asJson) inspection.out(columns([['NODE', 'ON DISK', 'WHERE', 'LIVE', ''], ...rows.map(cells)]))
    else
      for (const {target, disk, live = null, verdict = null, error} of rows) {
        const found = disk ? {...disk, commit: disk.commit ?? null, file: join(target.path, disk.file)} : null
        inspection.json({node: target.node, group: this.#group, disk: found, live, verdict, error})
      }
    if (rows.some(row => row.verdict === 'DIFFERS')) return EXIT.failed
    return rows.some(row => row.verdict === 'unknown') ? EXIT.unknown : EXIT.ok
  }

  #row(target: Target, live: LiveState | undefined): Row {
    try {
      const disk = this.#read(target).hardState
      const {term = 0, vote = 0, commit = 0} = disk ?? {}
      const agrees = live?.term === term && (live.vote ?? vote) === vote && live.commit >= commit
      return {target, disk, live, verdict: live && (agrees ? 'same' : 'DIFFERS')}
    } catch (error) {
      return {target, live, error: messageOf(error), verdict: 'unknown'}
    }
  }

  /** A path is a node's directory as chronik keeps it, or the broker's own. */
  #read({node, path}: Target): DecodedDisk {
    return node !== undefined || existsSync(join(path, 'node.json')) ? this.#reader(path) : this.#reader(path, '.')
  }
}

interface Shown {
  kind: 'Entry' | 'HardState'
  text: string
  file: string
  at: number
}

function* selected({entries, hardState}: DecodedDisk, {selection: {kinds, index}}: DumpOptions): Generator<Shown> {
  for (const entry of kinds.has('Entry') ? entries : [])
    if (!index || (entry.index >= index.from && entry.index <= index.to))
      yield {kind: 'Entry', ...entry, text: `index ${entry.index} term ${entry.term}  ${entry.summary ?? ''}`.trimEnd()}
  if (hardState && kinds.has('HardState') && !index)
    yield {kind: 'HardState', ...hardState, text: hardStateWords(hardState)}
}

function last<T>(all: Iterable<T>, count: number): T[] {
  let kept: T[] = []
  for (const item of all) if (kept.push(item) > 2 * count) kept = kept.slice(kept.length - count)
  return kept.slice(Math.max(0, kept.length - count))
}

function cells({target, disk, live, error, verdict}: Row): string[] {
  return [
    sanitise(target.name),
    disk ? hardStateWords(disk) : 'none',
    disk ? sanitise(`${disk.file}@${disk.at}`) : '-',
    live ? hardStateWords(live) : '-',
    error ?? verdict ?? '',
  ]
}

function refuseFlags(flags: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(flags))
    if (value !== undefined && value !== false) unsupported(`--${name}`)
}

function unsupported(what: string): never {
  throw new UsageError(`${what} is not available for files that an engine file decodes.`)
}
