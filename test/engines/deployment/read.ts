import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {type FileRequest, readDeployment} from '../../../src/engines/deployment/index.ts'
import {contractOf} from '../../../src/engines/index.ts'

export const sample = (name: string): string =>
  readFileSync(new URL(`../../fixtures/deployments/${name}`, import.meta.url), 'utf8')

/** Reads a file whose name does not show its format, with other files `beside` it. */
export function read(text: string | Buffer, options: Partial<FileRequest> & {beside?: Record<string, string>} = {}) {
  const {engine = 'kafka', beside = {}} = options
  const dir = mkdtempSync(join(tmpdir(), 'chronik-deployment-'))
  try {
    for (const [name, content] of Object.entries(beside)) writeFileSync(join(dir, name), content)
    const file = {path: join(dir, 'input'), bytes: Buffer.from(text)}
    const found = readDeployment({engine, rules: contractOf({engine}).rules, file, env: {}, set: {}, ...options})
    return {...found, warnings: found.origin.warnings.join('\n')}
  } finally {
    rmSync(dir, {recursive: true})
  }
}
