import {Flags, type Interfaces} from '@oclif/core'
import {ACCEPTED_FILE} from '../../../base/contracts/accepted-findings.ts'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {describeEntry} from '../../../checks/accepted-findings.ts'
import {removeEntries} from '../../../run/accepted-file.ts'
import {BaseCommand} from '../../base.ts'

export default class FindingRemove extends BaseCommand {
  static override summary = 'Remove the entry of a fixed bug from the list of accepted findings.'
  static override description = 'A search that no longer finds an accepted bug fails, and prints the id of its entry.'
  static override usage = 'ID... [--accepted FILE]'
  static override examples = ['chronik finding remove 5f3a9c1e']
  static override strict = false
  static override flags = {
    accepted: Flags.string({helpValue: 'FILE', summary: `the list (default: ${ACCEPTED_FILE})`}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof FindingRemove.flags>): Promise<ExitCode> {
    if (this.words.length === 0)
      throw new UsageError('Specify the id that the search has printed.', 'chronik finding remove --help')
    if (flags.accepted === '') throw new UsageError('The name of the file of accepted findings is empty.')
    const file = flags.accepted ?? ACCEPTED_FILE
    const removed = removeEntries(file, this.words)
    if (this.asJson) this.json({file, removed})
    else for (const entry of removed) this.out(oneLine(`Removed from ${file}: ${describeEntry(entry)}`))
    return EXIT.ok
  }
}
