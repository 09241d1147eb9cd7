import type {Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {shellWord} from '../../base/shell-word.ts'
import {takeDown} from '../../cluster/supervisor/take-down.ts'
import {scratch} from '../../cluster/supervisor/up.ts'
import {BaseCommand, integer} from '../base.ts'
import {openSession} from '../open-session.ts'
import {TASKS} from '../tui/tour/tasks.ts'

const REPORT_WITHIN_MS = 20_000

export default class Tour extends BaseCommand {
  static override summary = 'Learn Raft by breaking a cluster, in a guided tour of the dashboard.'
  static override usage = '[--from N]'
  static override examples = ['chronik tour', 'chronik tour --from 6']
  static override flags = {
    from: integer({
      min: 1,
      max: TASKS.length,
      default: 1,
      summary: `task to start from, 1 to ${TASKS.length} (default: 1)`,
    }),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Tour.flags>): Promise<ExitCode> {
    if (!process.stdin.isTTY || !process.stdout.isTTY) throw new UsageError('The tour needs an interactive terminal.')
    if (this.asJson) throw new UsageError('The tour does not support --json.')
    if (this.placeTyped) throw new UsageError('The tour creates its own cluster and does not accept -c or --dir.')
    this.requester.name = 'tour'
    this.note('Starting a cluster for the tour …')
    const {client, dir} = await scratch({name: 'tour', nodes: 3, disk: 'lossy', wait: true}, this.requester)
    const {requester, colour} = this
    const clusterFlag = ` --dir ${shellWord(dir)}`
    const session = await openSession(
      {name: 'tour', dir, here: clusterFlag},
      {commands: this.config.commands, clusterFlag, requester, colour, task: flags.from - 1},
    )
    const signalled = new Promise<undefined>(resolve => this.onInterrupt(() => resolve(undefined)))
    const left = await Promise.race([session.show(), signalled])
    session.close()
    await takeDown(client, 'kill', this.timeoutMs).catch(() => undefined)
    // Wait for the report, because a run without one is never pruned.
    for (const {done, what} of left?.ending ?? [])
      await this.within(done, what, REPORT_WITHIN_MS).catch(() => undefined)
    if (left?.tour) this.#summarise(left.tour)
    return EXIT.ok
  }

  #summarise({at, done}: {at: number; done: readonly number[]}): void {
    const count = new Set(done).size
    const begin = `${count} of ${TASKS.length} tasks done; the tour's cluster was removed.`
    if (count === TASKS.length || at === TASKS.length - 1)
      this.err(`${begin} To create your own:`, 'chronik cluster up')
    else this.err(`${begin} To continue:`, `chronik tour --from ${at + 1 + Number(done.includes(at))}`)
  }
}
