import {Flags, type Interfaces} from '@oclif/core'
import {ChronikError, EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {BaseCommand} from '../../cli/base.ts'
import {JournalFile, sinceWallMs} from '../../cli/journal-file.ts'
import {scaffold} from '../../cli/scaffold.ts'
import {isClusterStart} from '../../contracts/journal.ts'
import {DEFAULT_ENGINE} from '../../engines/index.ts'
import {labSource} from '../../explore/lab-source.ts'
import {sessionTestCase} from '../../explore/session.ts'
import {rerunCommand} from '../../report/request.ts'
import {engineOptionsAsTyped, placeOptions} from '../../runner/resolved-run.ts'
import {drawSeed} from '../../runner/run.ts'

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
      ? this.#recorded(name, flags.since)
      : {command: `chronik verify ./${name}.ts`, source: starter(name)}
    scaffold('lab', name, source, this.screen)
    this.next(command)
    return EXIT.ok
  }

  #recorded(name: string, since: string | undefined): {command: string; source: string} {
    const {dir, name: cluster, spec} = this.existing()
    const testCase = sessionTestCase(
      dir,
      spec,
      since === undefined ? lastStartMs(dir) : sinceWallMs(since, dir, Date.now()),
    )
    if (testCase.incidents.length === 0) {
      const message = `No fault was recorded on ${cluster} ${since === undefined ? 'since it was started' : 'in that time'}.`
      throw new ChronikError('CHRONIK_NO_FAULT', EXIT.labState, message, {next: 'chronik events'})
    }
    const {engine, engineOptions, plant} = spec
    const set = Object.entries(engineOptions?.properties ?? {}).map(pair => pair.join('='))
    const where = engineOptions?.attached
      ? placeOptions(this.place())
      : {...engineOptionsAsTyped({engine: engine === DEFAULT_ENGINE ? undefined : engine, engineOptions}, {set}), plant}
    const file = `./${name}.ts`
    const command = rerunCommand({suite: file, ...where, seed: drawSeed()})
    return {command, source: labSource(name, testCase, [`Recorded on the cluster ${cluster}.`, `Run it: ${command}`])}
  }
}

function lastStartMs(dir: string): number {
  let wallMs = 0
  for (const event of new JournalFile(dir).events()) if (isClusterStart(event)) wallMs = event.wallMs
  return wallMs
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
