import {EXIT, type ExitCode} from '../../../base/errors.ts'
import type {CrashPoint} from '../../../base/io/crash-points.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {formatCount} from '../../../base/units.ts'
import {pointAfter} from '../../../cluster/faults/file-point.ts'
import {readCluster} from '../../../cluster/supervisor/registry.ts'
import {type Site, siteOf} from '../../../disk/tracer/sites.ts'
import {contractOf} from '../../../engines/index.ts'
import {BaseCommand} from '../../base.ts'
import {sanitise} from '../../render/sanitise.ts'
import {columns} from '../../terminal.ts'
import {isTraced, type NodeTrace, nodeTraces} from '../../wal/node-traces.ts'

export default class FaultPoints extends BaseCommand {
  static override summary = 'List the crash points for kill --at: named ones, or the file operations seen on nodes.'
  static override usage = '[NODE]...'
  static override examples = ['chronik fault points', 'chronik fault points 2']
  static override strict = false

  protected async execute(): Promise<ExitCode> {
    const {dir, spec} = this.words.length > 0 ? this.existing() : readCluster(this.place())
    const {crashPoints = []} = contractOf(spec ?? {})
    const showsOperations = spec !== undefined && (isTraced(spec) || crashPoints.length === 0)
    if (crashPoints.length > 0) this.#printNamed(crashPoints)
    return showsOperations ? this.#printSites(nodeTraces({dir, spec}, this.words, 'fault points')) : EXIT.ok
  }

  #printNamed(points: readonly CrashPoint[]): void {
    if (this.asJson) for (const {name, means} of points) this.json({name, means})
    else this.out(columns([['POINT', 'WHEN'], ...points.map(({name, means}) => [name, sanitise(means)])]))
  }

  #printSites(traces: readonly NodeTrace[]): ExitCode {
    const sites = countSites(traces)
    if (this.asJson) for (const site of sites) this.json(site)
    else if (sites.length === 0) this.out('No file operations have been traced yet.')
    else {
      const width = Math.max('SEEN'.length, ...sites.map(({count}) => formatCount(count).length))
      const rows = sites.map(({count, name}) => [formatCount(count), shellWord(sanitise(name))])
      this.verbatim([['SEEN', 'POINT'], ...rows].map(([n, point]) => `${n.padStart(width)}  ${point}`).join('\n'))
      this.note('Replace after with before, or append :N for the Nth occurrence.')
      const busiest = sites.reduce((a, b) => (b.count > a.count ? b : a))
      this.next(`chronik kill ${traces[0].node} --at ${shellWord(sanitise(busiest.name))}`)
    }
    return EXIT.ok
  }
}

type CountedSite = Pick<Site, 'call' | 'file'> & {name: string; count: number}

/** By file, and for each file in the order of first occurrence. */
function countSites(traces: readonly NodeTrace[]): CountedSite[] {
  const sites = new Map<string, CountedSite>()
  for (const operation of traces.flatMap(({trace}) => trace.readAll())) {
    if (['start', 'power-loss', 'contents', 'close'].includes(operation.kind)) continue
    const {call, file} = siteOf(operation)
    const name = pointAfter({call, file})
    sites.set(name, {name, call, file, count: (sites.get(name)?.count ?? 0) + 1})
  }
  return [...sites.values()].sort((a, b) => Number(a.file > b.file) - Number(a.file < b.file))
}
