import {Flags, type Interfaces} from '@oclif/core'
import {eventLine, isLoadStats} from '../../base/contracts/journal.ts'
import {EXIT, type ExitCode} from '../../base/errors.ts'
import {JournalFile} from '../../cluster/supervisor/journal-file.ts'
import {BaseCommand} from '../base.ts'
import {sinceWallMs} from '../journal-file.ts'

export default class Events extends BaseCommand {
  static override summary = "Show the cluster's journal of actions and observed events."
  static override usage = '[-f] [--since MARK|DUR]'
  static override examples = ['chronik events', 'chronik events -f --since 5m']
  static override flags = {
    follow: Flags.boolean({char: 'f', summary: 'keep printing new lines, until Ctrl-C'}),
    since: Flags.string({
      helpValue: 'MARK|DUR',
      summary: 'start at a mark (text or number), or a duration ago, such as 5m',
    }),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Events.flags>): Promise<ExitCode> {
    const place = this.existing()
    const since = flags.since === undefined ? 0 : sinceWallMs(flags.since, place.dir, Date.now())
    const journal = new JournalFile(place.dir)
    const print = (): void => {
      for (const event of journal.events()) {
        if (event.wallMs < since) continue
        if (this.asJson) this.json(event)
        else if (!isLoadStats(event)) this.out(eventLine(event))
      }
    }
    print()
    if (!flags.follow) return EXIT.ok
    return this.follow(print, place.name)
  }
}
