import {Flags, type Interfaces} from '@oclif/core'
import {type Lacks, unmetNeed} from '../../../base/contracts/capabilities.ts'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {accepts, resolveEngine} from '../../../engines/index.ts'
import {listPlants} from '../../../run/plants.ts'
import {SCENARIOS, SUITES, type Suite, UPGRADE, whyNotFor} from '../../../run/suites.ts'
import {BaseCommand, integer} from '../../base.ts'
import {controllersFlag, engineFlags} from '../../engine-choice.ts'
import {columns} from '../../terminal.ts'
import {suiteList} from '../../verify/suite-list.ts'

export default class VerifyLs extends BaseCommand {
  static override summary = 'List the suites by purpose, or with --plants the planted bugs.'
  static override usage = '[-e ENGINE] [-n N] [--controllers N] | --plants'
  static override examples = ['chronik verify ls', 'chronik verify ls --engine kafka', 'chronik verify ls --plants']
  static override flags = {
    engine: {...engineFlags.engine, summary: 'list only the suites that apply to this engine (a name or a file)'},
    nodes: integer({char: 'n', min: 1, max: 9, summary: 'list only the suites that apply to this many nodes'}),
    controllers: controllersFlag,
    plants: Flags.boolean({summary: 'list the planted bugs, and the check that must detect each'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof VerifyLs.flags>): Promise<ExitCode> {
    if (flags.plants) {
      const plants = await listPlants()
      if (this.asJson) for (const plant of plants) this.json(plant)
      else
        this.out(
          columns([
            ['ID', 'NAME', 'CAUGHT BY', 'WHAT IT CHANGES'],
            ...plants.map(p => [p.id ?? '', p.name, p.caughtBy ?? '', p.change]),
          ]),
        )
      return EXIT.ok
    }
    const {engine} = await resolveEngine(flags.engine)
    const whyNot = (suite: Suite): string | undefined => {
      if (suite.name === UPGRADE && !accepts(engine, 'release')) return 'this engine has no releases to choose from'
      if (suite.name === SCENARIOS && flags.nodes !== undefined) return 'each of its labs creates its own cluster'
      return whyNotFor(suite, engine.contract, flags)
    }
    const suites = SUITES.filter(suite => whyNot(suite) === undefined)
    if (this.asJson) for (const suite of suites) this.json(asJson(suite))
    else {
      this.out(suiteList(suites).join('\n'))
      for (const reason of new Set(SUITES.flatMap(suite => whyNot(suite) ?? []))) {
        const names = SUITES.filter(suite => whyNot(suite) === reason).map(suite => suite.name)
        if (!this.quiet) this.err(`n/a: ${names.join(', ')}: ${reason}.`)
      }
    }
    this.next(`chronik verify recovery${flags.engine ? ` --engine ${shellWord(flags.engine)}` : ''}`)
    return EXIT.ok
  }
}

/** What the suite needs from the command line. */
function setupOf({name, damages}: Suite): string | undefined {
  if (name === UPGRADE) return 'two releases: --engine NAME@OLD --to NAME@NEW'
  if (name === SCENARIOS) return 'its own clusters: no -c, -n, -e or --power-loss'
  return damages ? 'a temporary cluster, because it damages files' : undefined
}

/** `embeddedOnly`, `needsAcksAll` and `exists` are released fields that follow from the others. */
function asJson(suite: Suite): object {
  const {name, phase, proves, requires} = suite
  const failsWithout = (lacks: Lacks): true | undefined => (unmetNeed(lacks, requires) ? true : undefined)
  return {
    name,
    phase,
    proves,
    needs: setupOf(suite),
    requires,
    embeddedOnly: failsWithout({'wal-format': ''}),
    needsAcksAll: failsWithout({'acks-all': ''}),
    exists: true,
  }
}
