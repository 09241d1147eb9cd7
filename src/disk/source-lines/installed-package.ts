// The package of Debian or a derivative that has installed a binary.
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {Package} from './frame.ts'

/** Whether a file is in a directory that belongs to the distribution. */
export function isOfDistribution(path: string): boolean {
  return /^(\/usr)?\/(s?bin|lib|lib64|libexec)\//.test(path)
}

export function installedPackageOf(path: string, database = '/var/lib/dpkg'): Package | undefined {
  // /bin and /lib are links into /usr, and a package may list either path.
  const lines = [path, path.replace(/^\/usr/, '')].map(it => `\n${it}\n`)
  const list = readdirSync(join(database, 'info')).find(file => {
    const paths = file.endsWith('.list') ? readFileSync(join(database, 'info', file)) : undefined
    return lines.some(line => paths?.includes(line))
  })
  if (!list) return undefined
  const name = list.replace(/(:[^:]+)?\.list$/, '')
  const entries = readFileSync(join(database, 'status'), 'utf8').split('\n\n')
  const entry = entries.find(it => it.startsWith(`Package: ${name}\n`)) ?? ''
  return {name, version: /^Version: (.+)/m.exec(entry)?.[1]}
}
