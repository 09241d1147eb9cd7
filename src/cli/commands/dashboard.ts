import type {Interfaces} from '@oclif/core'
import {Flags} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {nodeNames} from '../../base/node-names.ts'
import {takeDown} from '../../cluster/supervisor/take-down.ts'
import {BaseCommand} from '../base.ts'
import {openSession} from '../open-session.ts'

/** The time that `load` and `verify` get to finish after the user quits. */
const ENDING_MS = 20_000

export default class Dashboard extends BaseCommand {
  static override summary = 'Monitor the cluster and inject faults interactively.'
  static override usage = ''
  static override examples = ['chronik dashboard', 'chronik dash -c five']
  static override aliases = ['dash']
  static override flags = {
    'from-start': Flags.boolean({
      hidden: true,
      summary: 'start a workload, and ask before exiting (used by npm start)',
    }),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Dashboard.flags>): Promise<ExitCode> {
    if (!process.stdin.isTTY || !process.stdout.isTTY)
      throw new UsageError('The dashboard needs a terminal.', 'chronik status --watch')
    if (this.asJson) throw new UsageError('The dashboard does not support --json.', 'chronik status --json')
    this.requester.name = 'dashboard'
    const place = this.place()
    this.note('Opening the dashboard …')
    // Fail before the alternate screen opens if the cluster is not running.
    ;(await this.supervisor()).close()
    const {requester, colour, clusterFlag} = this
    const session = await openSession(place, {
      commands: this.config.commands,
      clusterFlag,
      requester,
      colour,
      fromStart: flags['from-start'],
    })
    const stillRunning = `Cluster ${place.name} is still running. To stop it:`
    this.onInterrupt(() => {
      session.close()
      session.ending()
      this.leave(EXIT.ok, stillRunning, 'chronik cluster down')
    })
    const {stop, ending} = await session.show()
    for (const {what, done} of ending) {
      this.note(what)
      this.note(await this.within(done, what, ENDING_MS).catch((error: Error) => error.message))
    }
    if (!stop) {
      this.err(stillRunning, 'chronik cluster down')
      return EXIT.ok
    }
    const client = await this.supervisor()
    const {stopped} = await takeDown(client, 'stop', this.timeoutMs)
    const who = stopped.length > 0 ? `${nodeNames(stopped)} stopped; ` : ''
    this.out(`${who}${place.name} is down; its data and ports are kept`)
    return EXIT.ok
  }
}
