import {Flags, type Interfaces} from '@oclif/core'
import type {Selector} from '../../base/contracts/action.ts'
import {EXIT, type ExitCode, messageOf, UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {nodeNames} from '../../base/node-names.ts'
import {oneLine} from '../../base/one-line.ts'
import {clockTime} from '../../base/units.ts'
import {logFileOf} from '../../cluster/supervisor/attached/attached.ts'
import {JournalFile} from '../../cluster/supervisor/journal-file.ts'
import {nodeLogsOf} from '../../run/stored-nodes.ts'
import {BaseCommand, integer} from '../base.ts'
import {lastEventMs, sinceWallMs} from '../journal-file.ts'
import {type MergedLine, MergedOutput} from '../merged-output.ts'
import {nodeFlags, selectorOf} from '../nodes.ts'
import {outputText} from '../output-text.ts'
import {selectedNodes} from '../selected-nodes.ts'
import {keptOf, requireNoFollow, storedRunIn} from '../stored-run.ts'

export default class Logs extends BaseCommand {
  static override summary = 'Show node logs and marks of a cluster or a stored run, merged by time.'
  static override description =
    "Each line has the local time at which the node printed it, in place of a date and time at its start. --grep and --json see the node's own text. Lines of an attached cluster have only the times that they contain."
  static override usage = '[RUN] [NODES] [-f] [--since MARK|DUR] [--grep RE] [--tail N]'
  static override examples = [
    'chronik logs 2 -f --tail 20',
    "chronik logs --since 30s --grep 'HardState|candidate'",
    'chronik logs latest 2',
  ]
  static override strict = false
  static override flags = {
    ...nodeFlags,
    follow: Flags.boolean({char: 'f', summary: 'keep printing new lines, until Ctrl-C'}),
    since: Flags.string({
      helpValue: 'MARK|DUR',
      summary: 'start at a mark (text or number), or a duration ago, such as 5m',
    }),
    grep: Flags.string({helpValue: 'RE', summary: 'show only lines that match this regular expression'}),
    tail: integer({helpValue: 'N', min: 0, summary: 'start with the last N lines'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Logs.flags>): Promise<ExitCode> {
    const grep = flags.grep === undefined ? undefined : pattern(flags.grep)
    const {run, rest} = storedRunIn(this.words, this.placeTyped)
    requireNoFollow(run, flags)
    const who = selectorOf(rest, flags, 'logs')
    const logs = run ? keptOf(run, nodeLogsOf(run.dir), who) : await this.#logsOfCluster(who)
    const {dir} = run ?? this.place()
    const sinceMs =
      flags.since === undefined ? undefined : sinceWallMs(flags.since, dir, run ? lastEventMs(dir) : Date.now())
    const merged = new MergedOutput(logs, new JournalFile(dir), {sinceMs, grep, tail: flags.tail, areCopies: !!run})
    for (const line of merged.lines({isLastCall: !flags.follow})) this.print(line)
    if (merged.withoutTime.size > 0)
      this.err(`--since leaves out lines of ${nodeNames([...merged.withoutTime])} whose time was not recorded.`)
    if (!flags.follow) return EXIT.ok
    return this.follow(() => {
      for (const line of merged.lines({isLastCall: false})) this.print(line)
    }, this.place().name)
  }

  async #logsOfCluster(who: Selector | undefined): Promise<Map<NodeId, string>> {
    const place = this.existing()
    const all = place.spec.nodes.map(n => n.id)
    const nodes = who ? await selectedNodes(who, place.spec, () => this.supervisor()) : all
    const strange = nodes.find(id => !all.includes(id))
    if (strange !== undefined) throw new UsageError(`Unknown node n${strange}: ${place.name} has ${nodeNames(all)}.`)
    return new Map(nodes.map(id => [id, logFileOf(place.dir, place.spec.engineOptions, id)]))
  }

  private print(line: MergedLine): void {
    const time = line.wallMs === undefined ? null : new Date(line.wallMs).toISOString()
    if ('mark' in line) {
      if (this.asJson) this.json({mark: line.mark, time})
      else this.out(`--  ${clockTime(line.wallMs)} mark: ${oneLine(line.mark)}`)
    } else if (this.asJson) this.json({node: line.node, at: line.at, time, text: line.text})
    else this.verbatim(`n${line.node}  ${outputText(line)}`)
  }
}

function pattern(text: string): RegExp {
  try {
    return new RegExp(text, 'u')
  } catch (error) {
    throw new UsageError(`--grep: ${messageOf(error)}`)
  }
}
