import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {STORE_KINDS} from '../../../search/crash/subjects/adapter/protocol.ts'
import {STARTER_LANGUAGES, writeAdapterStarter} from '../../adapter-starters.ts'
import {BaseCommand} from '../../base.ts'

const LANGUAGES = 'go, rust, python, java, c or javascript'
const EXAMPLE = 'chronik adapter new --language go'

export default class AdapterNew extends BaseCommand {
  static override summary = 'Create an adapter, through which chronik tests your storage library.'
  static override description =
    'Writes a working adapter into DIR (default: adapter), and prints how to build and test it. It calls a small store, which you replace with your library. No file is overwritten.'
  static override usage = '[DIR] --language LANGUAGE [--kind KIND]'
  static override examples = [EXAMPLE, 'chronik adapter new crash-test --language rust --kind log']
  static override strict = false
  static override flags = {
    language: Flags.option({options: STARTER_LANGUAGES, helpValue: 'LANGUAGE', summary: LANGUAGES})(),
    kind: Flags.option({
      options: STORE_KINDS,
      helpValue: 'KIND',
      summary: 'kv for a key-value store (default), log or queue',
    })(),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof AdapterNew.flags>): Promise<ExitCode> {
    const {language, kind = 'kv'} = flags
    const [dir = 'adapter', ...extra] = this.words
    if (dir === '' || extra.length > 0) throw new UsageError('Specify one directory, or none.', EXAMPLE)
    if (!language) throw new UsageError(`Specify --language: ${LANGUAGES}.`, EXAMPLE)
    const starter = writeAdapterStarter(dir, language, kind)
    if (this.asJson) {
      this.json(starter)
      return EXIT.ok
    }
    const {files, build, adapter} = starter
    this.verbatim(`${files.join('\n')}\n\n`)
    this.out(`The starter passes as it is. Put your library's calls into ${files[0]}.`)
    this.out(build ? 'Build it after each change, then test it:' : 'Test it:')
    if (build) this.verbatim(`  ${build}`)
    this.verbatim(`  ${this.hint(`chronik crash --adapter ${shellWord(adapter)}`)}`)
    return EXIT.ok
  }
}
