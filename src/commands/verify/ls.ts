import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode} from '../../base/errors.ts'
import {BaseCommand} from '../../cli/base.ts'
import {engineFlags} from '../../cli/engine-choice.ts'
import {columns} from '../../cli/terminal.ts'
import {listPlants} from '../../verify/run/plants.ts'
import {isBuiltIn, SUITES, whyNotFor} from '../../verify/run/suites.ts'

export default class VerifyLs extends BaseCommand {
  static override summary = 'List the suites, or with --plants the planted bugs.'
  static override usage = '[-e ENGINE | --plants]'
  static override examples = ['chronik verify ls', 'chronik verify ls --plants']
  static override flags = {
    engine: {...engineFlags.engine, summary: 'only the suites that apply to this broker'},
    plants: Flags.boolean({summary: 'list the planted bugs, and the check that has to catch each'}),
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
    const applying = SUITES.filter(s => whyNotFor(s, flags.engine ?? 'embedded') === undefined)
    const suites = applying.map(s => ({...s, exists: isBuiltIn(s.name)}))
    if (this.asJson) for (const suite of suites) this.json(suite)
    else
      this.out(
        columns([
          ['SUITE', 'PHASE', '', 'PROVES', 'NEEDS'],
          ...suites.map(s => [
            s.name,
            s.phase === undefined ? '-' : String(s.phase),
            s.exists ? '' : 'not yet',
            s.proves,
            `${s.needs ?? 'a cluster of three nodes'}${s.embeddedOnly ? '; the embedded broker only' : ''}`,
          ]),
        ]),
      )
    this.next('chronik verify recovery')
    return EXIT.ok
  }
}
