import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {Config} from '@oclif/core'
import {packageRoot} from '../base/package-root.ts'

/**
 * oclif's configuration for a command line that begins with this word. Finding plugins takes time at every start, so
 * they are left out when the word is one of chronik's own commands or topics.
 */
export function configFor(word: string): Promise<Config> {
  const root = packageRoot()
  const pjson = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const path = join(root, pjson.oclif.commands, word)
  if (existsSync(path) || existsSync(`${path}.mjs`)) pjson.oclif.plugins = []
  return Config.load({root, pjson})
}
