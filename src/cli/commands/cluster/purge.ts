import {lstatSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {formatBytes} from '../../../base/units.ts'
import {SupervisorClient} from '../../../cluster/supervisor/client.ts'
import {whyNotDeleted} from '../../../cluster/supervisor/files/folder.ts'
import {removeAsOwner} from '../../../cluster/supervisor/files/remove.ts'
import {takeDown} from '../../../cluster/supervisor/take-down.ts'
import {BaseCommand} from '../../base.ts'
import {tildePath} from '../../status-table.ts'

export default class ClusterPurge extends BaseCommand {
  static override summary = 'Stop the cluster and delete its data. Asks for confirmation unless --yes is given.'
  static override usage = '[--yes]'
  static override examples = ['chronik cluster purge', 'chronik cluster purge -c five --yes']

  protected async execute(): Promise<ExitCode> {
    const place = this.existing()
    const bytes = sizeOf(place.dir)
    const foreign = place.spec.engineOptions?.attached
    const what = `${foreign ? "chronik's record of the cluster (not its nodes or their data), " : ''}${formatBytes(bytes)} in ${tildePath(place.dir)}`
    const not = whyNotDeleted(place.dir)
    if (not) throw new UsageError(`Refusing to delete ${tildePath(place.dir)}: ${not}.`)
    const sure = await this.ask(
      `purge deletes ${what}. Continue?`,
      `purge deletes ${what}. Pass --yes to confirm without a terminal.`,
    )
    if (!sure) {
      this.note('Nothing was deleted.')
      return EXIT.ok
    }
    if (place.state === 'up' || place.state === 'starting') {
      const connecting = SupervisorClient.connect(place.supervisor?.socket ?? '', this.requester, {anyVersion: true})
      const client = await this.within(connecting, 'the supervisor')
      await this.waitingFor('the nodes to stop', takeDown(client, 'stop', this.timeoutMs))
    }
    const kept = await removeAsOwner(place.dir, place.spec.clusterId)
    if (this.asJson) this.json({cluster: place.name, deletedBytes: bytes, dir: place.dir, kept})
    else if (!this.quiet) this.out(`Purged ${place.name}: deleted ${what}`)
    if (kept.length > 0 && !this.asJson)
      this.err(`Kept files in ${tildePath(place.dir)} that do not belong to the cluster: ${kept.slice(0, 5).join(' ')}`)
    return EXIT.ok
  }
}

/** The total size of the regular files in a directory tree. Links are not followed. */
function sizeOf(path: string): number {
  try {
    const stat = lstatSync(path)
    if (!stat.isDirectory()) return stat.isFile() ? stat.size : 0
    return readdirSync(path).reduce((sum, name) => sum + sizeOf(join(path, name)), 0)
  } catch {
    return 0
  }
}
