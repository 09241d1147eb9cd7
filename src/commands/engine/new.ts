import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {BaseCommand} from '../../cli/base.ts'
import {scaffold} from '../../cli/scaffold.ts'

export default class EngineNew extends BaseCommand {
  static override summary = 'Create an engine file, which describes your own broker, in the current directory.'
  static override usage = 'NAME'
  static override examples = ['chronik engine new mine', 'chronik engine check ./mine.ts']
  static override strict = false

  protected async execute(): Promise<ExitCode> {
    if (this.words.length !== 1) throw new UsageError('Specify one engine name.', 'chronik engine new mine')
    const [name] = this.words
    scaffold('engine', name, starter(name), this.screen)
    this.note(`Put the command that starts your broker into ${name}.ts.`)
    this.next(`chronik engine check ./${name}.ts`)
    return EXIT.ok
  }
}

function starter(name: string): string {
  return `import {defineEngine} from 'chronik/engine'

// Try it:   chronik engine check ./${name}.ts
// Test it:  chronik verify recovery --engine ./${name}.ts
export default defineEngine({
  // Replace the program and its flags with your broker's. "./" is the directory of this file.
  // The node binds to node.listen. Clients and other nodes connect to its node.advertise.
  command: node => [
    './${name}',
    '--id', node.id,
    '--data-dir', node.dir,
    '--listen', node.listen.client,
    '--advertise', node.advertise.client,
    '--raft-listen', node.listen.peer,
    '--peers', node.peers.map(peer => \`\${peer.id}@\${peer.advertise.peer}\`).join(','),
  ],

  // Use 'in-page-cache' if the broker acknowledges a record before it calls fsync.
  durability: {acknowledged: 'fsynced'},

  // Optional: maxNodes, ports, env, config, format, ready, state, disk, damage, client, rules, install.
})
`
}
