import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {BaseCommand} from '../../base.ts'
import {recordedLab} from '../../recorded-lab.ts'
import {scaffold} from '../../scaffold.ts'

export default class LabNew extends BaseCommand {
  static override summary =
    'Create a lab (a custom test) in the current directory, and a tsconfig.json if there is none.'
  static override usage = 'NAME [--from-events [--since MARK|DUR]]'
  static override examples = [
    'chronik lab new lost-follower',
    'chronik verify ./lost-follower.ts',
    'chronik lab new my-session --from-events --since 10m',
  ]
  static override strict = false
  static override flags = {
    'from-events': Flags.boolean({summary: 'replay the faults that you injected into the cluster'}),
    since: Flags.string({
      helpValue: 'MARK|DUR',
      summary: 'with --from-events: start at a mark or a duration ago (default: the last cluster up)',
    }),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof LabNew.flags>): Promise<ExitCode> {
    if (this.words.length !== 1) throw new UsageError('Specify one lab name.', 'chronik lab new lost-follower')
    if (flags.since !== undefined && !flags['from-events']) throw new UsageError('--since requires --from-events.')
    const [name] = this.words
    const {command, source} = flags['from-events']
      ? recordedLab(name, this.place(), this.existing().spec, flags.since)
      : {command: `chronik verify ./${name}.ts`, source: starter(name)}
    scaffold('lab', name, source, this.screen)
    this.next(command)
    return EXIT.ok
  }
}

function starter(name: string): string {
  return `import {lab} from 'chronik/lab'

// Run it:  chronik verify ./${name}.ts      Reference: the types of 'chronik/lab'.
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
