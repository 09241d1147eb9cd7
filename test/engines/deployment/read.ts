import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {type FileRequest, readDeployment} from '../../../src/engines/deployment/index.ts'
import {Source, type Variables} from '../../../src/engines/deployment/source.ts'
import {contractOf} from '../../../src/engines/index.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

export const sample = (name: string): string =>
  readFileSync(new URL(`../../fixtures/deployments/${name}`, import.meta.url), 'utf8')

interface ReadOptions extends Partial<FileRequest> {
  env?: Variables
  beside?: Record<string, string>
  /** The texts of further `--config` files. */
  overrides?: string[]
}

/** Reads a file whose name does not show its format, with other files `beside` it. */
export function read(text: string | Buffer, options: ReadOptions = {}) {
  const {engine = 'kafka', env = {}, beside = {}, overrides = []} = options
  const dir = tempDir()
  for (const [name, content] of Object.entries(beside)) writeFileSync(join(dir, name), content)
  const further = overrides.map((one, at) => ({path: join(dir, `override${at + 1}`), bytes: Buffer.from(one)}))
  const source = new Source({path: join(dir, 'input'), bytes: Buffer.from(text)}, env, further)
  const found = readDeployment({engine, rules: contractOf({engine}).rules, source, set: {}, ...options})
  return {...found, warnings: found.origin.warnings.join('\n')}
}
