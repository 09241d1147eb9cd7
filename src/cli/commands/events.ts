import {Flags, type Interfaces} from '@oclif/core'
import {eventLine, isLoadStats} from '../../base/contracts/journal.ts'
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {JournalFile} from '../../cluster/supervisor/journal-file.ts'
import {BaseCommand} from '../base.ts'
import {lastEventMs, sinceWallMs} from '../journal-file.ts'
import {requireNoFollow, storedRunIn} from '../stored-run.ts'

export default class Events extends BaseCommand {
  static override summary = 'Show the journal of actions and observed events of a cluster or a stored run.'
  static override usage = '[RUN] [-f] [--since MARK|DUR]'
  static override examples = ['chronik events', 'chronik events -f --since 5m', 'chronik events latest']
  static override strict = false
  static override flags = {
    follow: Flags.boolean({char: 'f', summary: 'keep printing new lines, until Ctrl-C'}),
    since: Flags.string({
      helpValue: 'MARK|DUR',
      summary: 'start at a mark (text or number), or a duration ago, such as 5m',
    }),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Events.flags>): Promise<ExitCode> {
    const {run, rest} = storedRunIn(this.words, this.placeTyped)
    if (rest.length > 0)
      throw new UsageError(`Unexpected argument "${oneLine(rest[0])}": expected at most one run.`, 'chronik report ls')
    requireNoFollow(run, flags)
    const {dir} = run ?? this.existing()
    const since = flags.since === undefined ? 0 : sinceWallMs(flags.since, dir, run ? lastEventMs(dir) : Date.now())
    const journal = new JournalFile(dir)
    const print = (): void => {
      for (const event of journal.events()) {
        if (event.wallMs < since) continue
        if (this.asJson) this.json(event)
        else if (!isLoadStats(event)) this.out(eventLine(event))
      }
    }
    print()
    if (run && lastEventMs(dir) === 0) this.inform([`${run.id} has recorded no event.`])
    if (!flags.follow) return EXIT.ok
    return this.follow(print, this.place().name)
  }
}
