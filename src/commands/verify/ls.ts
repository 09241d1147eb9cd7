import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode} from '../../base/errors.ts'
import {shellWord} from '../../base/shell-word.ts'
import {BaseCommand} from '../../cli/base.ts'
import {engineFlags} from '../../cli/engine-choice.ts'
import {columns} from '../../cli/terminal.ts'
import {type Lacks, unmetNeed} from '../../contracts/capabilities.ts'
import {resolveEngine} from '../../engines/index.ts'
import {listPlants} from '../../runner/plants.ts'
import {isBuiltIn, SUITES, type Suite, whyNotFor} from '../../runner/suites.ts'

export default class VerifyLs extends BaseCommand {
  static override summary = 'List the suites, or with --plants the planted bugs.'
  static override usage = '[-e ENGINE | --plants]'
  static override examples = ['chronik verify ls', 'chronik verify ls --engine kafka', 'chronik verify ls --plants']
  static override flags = {
    engine: {...engineFlags.engine, summary: 'list only the suites that apply to this engine (a name or a file)'},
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
            ...plants.map(p => [p.id, p.name, p.caughtBy, p.change]),
          ]),
        )
      return EXIT.ok
    }
    const {contract} = (await resolveEngine(flags.engine)).engine
    const suites = SUITES.filter(s => whyNotFor(s, contract) === undefined)
    if (this.asJson) for (const suite of suites) this.json(asJson(suite))
    else {
      const rows = suites.map(s => [
        s.name,
        String(s.phase ?? '-'),
        s.needs ? `${s.proves}. Needs ${s.needs}` : s.proves,
      ])
      this.out(columns([['SUITE', 'PHASE', 'VERIFIES'], ...rows]))
      for (const reason of new Set(SUITES.flatMap(s => whyNotFor(s, contract) ?? []))) {
        const names = SUITES.filter(s => whyNotFor(s, contract) === reason).map(s => s.name)
        if (!this.quiet) this.err(`n/a: ${names.join(', ')}: ${reason}.`)
      }
    }
    this.next(`chronik verify recovery${flags.engine ? ` --engine ${shellWord(flags.engine)}` : ''}`)
    return EXIT.ok
  }
}

/** `embeddedOnly` and `needsAcksAll` are released fields that follow from `requires`. */
function asJson(suite: Suite): object {
  const failsWithout = (lacks: Lacks): true | undefined => (unmetNeed(lacks, suite.requires) ? true : undefined)
  return {
    ...suite,
    embeddedOnly: failsWithout({internals: ''}),
    needsAcksAll: failsWithout({'acks-all': ''}),
    exists: isBuiltIn(suite.name),
  }
}
