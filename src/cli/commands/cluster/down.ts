import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {nodeNames} from '../../../base/node-names.ts'
import {SupervisorClient} from '../../../cluster/supervisor/client.ts'
import {settle} from '../../../cluster/supervisor/files/take-over.ts'
import {notUp} from '../../../cluster/supervisor/registry.ts'
import {takeDown} from '../../../cluster/supervisor/take-down.ts'
import {BaseCommand} from '../../base.ts'

export default class ClusterDown extends BaseCommand {
  static override summary = 'Stop the nodes and the supervisor. Data and ports are kept.'
  static override usage = ''
  static override examples = ['chronik cluster down']

  protected async execute(): Promise<ExitCode> {
    const place = this.existing()
    if (place.state === 'LOST') {
      // Read this first: the time of death comes from the logs, which are no longer written.
      const died = notUp(place).message
      const ended = await settle(place.dir)
      const notes = [died, ...ended.map(p => `n${p.node} (pid ${p.pid}) was still running: sent SIGKILL`)]
      if (this.asJson) this.json({cluster: place.name, stopped: ended.map(p => p.node), notes})
      else this.out(notes.join('\n'))
      return EXIT.ok
    }
    if (place.state !== 'up' && place.state !== 'starting') {
      if (this.asJson) this.json({cluster: place.name, stopped: [], notes: ['it was down already']})
      else this.out(`${place.name} is already down; its data and ports are kept`)
      return EXIT.ok
    }
    const socket = place.supervisor?.socket ?? ''
    const client = await this.within(
      SupervisorClient.connect(socket, this.requester, {anyVersion: true}),
      'the supervisor',
    )
    const {stopped, notes} = await this.waitingFor('the nodes to stop', takeDown(client, 'stop', this.timeoutMs))
    if (this.asJson) this.json({cluster: place.name, stopped, notes})
    else {
      const who = stopped.length > 0 ? `${nodeNames(stopped)} stopped; ` : ''
      const left = place.spec.engineOptions?.attached
        ? `${place.name} is detached; its nodes keep running because chronik did not start them`
        : `${who}${place.name} is down; its data and ports are kept`
      this.out([...notes, left].join('\n'))
    }
    this.next('chronik cluster up', 'chronik cluster purge')
    return EXIT.ok
  }
}
