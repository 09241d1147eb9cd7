import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {BaseCommand} from '../../cli/base.ts'
import {scaffold} from '../../cli/scaffold.ts'

export default class LabNew extends BaseCommand {
  static override summary =
    'Create a lab (a custom test) in the current directory, and a tsconfig.json if there is none.'
  static override usage = 'NAME'
  static override examples = ['chronik lab new lost-follower', 'chronik verify ./lost-follower.ts']
  static override strict = false

  protected async execute(): Promise<ExitCode> {
    if (this.words.length !== 1) throw new UsageError('Specify one lab name.', 'chronik lab new lost-follower')
    const [name] = this.words
    scaffold('lab', name, starter(name), this.screen)
    this.next(`chronik verify ./${name}.ts`)
    return EXIT.ok
  }
}

function starter(name: string): string {
  return `import {lab} from 'chronik/lab'

// Run it:  chronik verify ./${name}.ts      Reference: docs/labs.md and the types of 'chronik/lab'.
export default lab('${name.replaceAll('-', ' ')}', async ({cluster, load, check, note}) => {
  await load.start({rate: 50, acks: 'all'})

  // A node has an id, and the methods kill, stop, start, pause and resume. cluster.node(1) is n1.
  const leader = await cluster.leader()
  const follower = await cluster.follower()
  note(\`n\${leader.id} leads, n\${follower.id} is paused\`)

  // Inject a fault, and require that writes are still acknowledged.
  // To see the lab fail, also pause the leader (await leader.pause()), which leaves no majority.
  await follower.pause()
  await load.acknowledged(50, {withinMs: 10_000})
  await follower.resume()
  await cluster.until(follower.caughtUp, {withinMs: 10_000})

  // Check the outcome. A lab without checks is reported as unknown.
  check.equal('same log as the leader', await follower.logHash(), await (await cluster.leader()).logHash())
  check.history('nothing lost', await load.stop())
})
`
}
