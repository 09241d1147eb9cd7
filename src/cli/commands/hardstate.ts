import {Flags, type Interfaces} from '@oclif/core'
import {reportedIndexes} from '../../base/contracts/reported-indexes.ts'
import {EXIT, type ExitCode} from '../../base/errors.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import {readCluster} from '../../cluster/supervisor/registry.ts'
import {hardState} from '../wal/hardstate.ts'
import {printHistory} from '../wal/hardstate-history.ts'
import {InspectCommand, logFlags, readerFlag} from '../wal/inspect-command.ts'

export default class HardState extends InspectCommand {
  static override summary = 'Compare term, vote and commit on disk and in memory. Exits 1 if they differ.'
  static override usage = '[RUN] [NODES|PATH...] [-t T --partition P] [--history]'
  static override examples = [
    'chronik hardstate',
    'chronik hardstate 2 --history',
    'chronik hardstate ./node1/wal',
    'chronik hardstate latest',
  ]
  static override strict = false
  static override flags = {
    ...logFlags,
    engine: readerFlag,
    history: Flags.boolean({summary: 'print each change of term or vote in the log (--json: every HardState)'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof HardState.flags>): Promise<ExitCode> {
    const inspection = await this.inspect(flags)
    if (flags.history) {
      if (await printHistory(inspection)) return EXIT.ok
      this.inform(['These logs have no HardState records, so only the current term and vote are known.'])
    }
    let connection: Promise<SupervisorClient | undefined> | undefined
    try {
      return await hardState(inspection, async (node, group) => {
        connection ??= this.connect()
        const readings = await (await connection)?.ask([node])
        const found = readings?.[0]?.live?.groups.find(g => g.group === group)
        return found && {term: found.term, vote: found.vote, commit: reportedIndexes(found).commit}
      })
    } finally {
      const client = await connection
      client?.close()
    }
  }

  /** The supervisor, if one is running. Reading the disk does not need it. */
  private async connect(): Promise<SupervisorClient | undefined> {
    if (this.storedRun || readCluster(this.place()).state !== 'up') return undefined
    try {
      return await this.supervisor()
    } catch (error) {
      this.note(`No live state: ${(error as Error).message}`)
      return undefined
    }
  }
}
