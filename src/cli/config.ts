import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {Config} from '@oclif/core'
import {packageRoot} from '../base/package-root.ts'

export {ExitError} from '@oclif/core/errors'

/**
 * Loads oclif's configuration. Plugin discovery slows every start, so it is skipped if the first argument is one of
 * chronik's own commands or topics.
 */
export async function configFor(word: string): Promise<Config> {
  const root = packageRoot()
  const pjson = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const own = await Config.load({root, pjson: {...pjson, oclif: {...pjson.oclif, plugins: []}}})
  return own.findCommand(word) || own.findTopic(word) ? own : Config.load({root, pjson})
}
