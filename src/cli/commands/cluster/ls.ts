import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {listClusters} from '../../../cluster/supervisor/registry.ts'
import {BaseCommand} from '../../base.ts'
import {tildePath} from '../../status-table.ts'
import {columns} from '../../terminal.ts'

export default class ClusterLs extends BaseCommand {
  static override summary = 'List running and stopped clusters.'
  static override usage = ''
  static override examples = ['chronik cluster ls']

  protected async execute(): Promise<ExitCode> {
    const clusters = listClusters()
    if (this.asJson)
      for (const c of clusters)
        this.json({
          name: c.name,
          state: c.state,
          engine: c.spec?.engine ?? null,
          nodes: c.spec?.nodes.length ?? null,
          dir: c.dir,
        })
    else if (clusters.length === 0) {
      this.note('No clusters yet.')
      this.next('chronik cluster up')
    } else {
      const rows = clusters.map(c => [
        c.name,
        c.state,
        c.spec?.engine ?? '-',
        String(c.spec?.nodes.length ?? '-'),
        tildePath(c.dir),
      ])
      this.out(columns([['NAME', 'STATE', 'ENGINE', 'NODES', 'DATA'], ...rows], new Set([3])))
    }
    return EXIT.ok
  }
}
