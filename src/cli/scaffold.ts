// Creates a starter file for `lab new` and `engine new`.
import {existsSync, writeFileSync} from 'node:fs'
import {createRequire} from 'node:module'
import {join, relative, resolve} from 'node:path'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {packageRoot} from '../base/package-root.ts'
import type {Screen} from './live-run.ts'

const ENTRY_POINTS = ['lab', 'engine'] as const

/** Writes NAME.ts into the current directory, and a tsconfig.json if there is none. Overwrites nothing. */
export function scaffold(kind: (typeof ENTRY_POINTS)[number], name: string, text: string, screen?: Screen): void {
  if (!/^[a-z0-9][a-z0-9-]{0,62}$/.test(name))
    throw new UsageError(
      `Invalid ${kind} name "${oneLine(name.slice(0, 80))}": use 1 to 63 lowercase letters, digits or hyphens; do not start with a hyphen.`,
    )
  const file = resolve(`${name}.ts`)
  if (existsSync(file)) throw new UsageError(`${name}.ts already exists and was not changed.`)
  writeFileSync(file, text, {flag: 'wx'})
  const config = resolve('tsconfig.json')
  const fresh = !existsSync(config)
  if (fresh) writeFileSync(config, `${JSON.stringify(tsconfig(), null, 2)}\n`, {flag: 'wx'})
  if (screen?.asJson) screen.json({file, tsconfig: fresh ? config : null})
  else screen?.out(`${name}.ts\ntsconfig.json${fresh ? '' : ' already exists and was not changed'}`)
}

function tsconfig(): object {
  return {
    compilerOptions: {
      target: 'es2022',
      module: 'esnext',
      moduleResolution: 'bundler',
      strict: true,
      noEmit: true,
      skipLibCheck: true,
      paths: typePaths(),
    },
    include: ['*.ts'],
  }
}

/** Undefined if chronik is installed in this project, where every tool finds its types. */
function typePaths(): Record<string, string[]> | undefined {
  try {
    createRequire(resolve('x.js')).resolve('chronik/lab')
    return undefined
  } catch {
    const dist = join(packageRoot(), 'dist')
    const near = relative(process.cwd(), dist)
    const folder = near.startsWith('..') ? dist : `./${near}`
    return Object.fromEntries(ENTRY_POINTS.map(entry => [`chronik/${entry}`, [`${folder}/${entry}.d.ts`]]))
  }
}
