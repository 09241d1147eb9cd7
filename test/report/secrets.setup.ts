import {readdirSync, readFileSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {gunzipSync} from 'node:zlib'
import {afterAll} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {unpack} from '../helpers/released.ts'

export const home = new Home()
afterAll(() => home.remove())

export const marksIn = (text: string): string[] => text.match(/LEAK-[a-z]+/g) ?? []

/** The marks in each file below this folder. */
export function leaksIn(dir: string): string[] {
  return readdirSync(dir, {recursive: true, encoding: 'utf8'}).flatMap(name => {
    if (!statSync(join(dir, name)).isFile()) return []
    const bytes = readFileSync(join(dir, name))
    return marksIn((name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()).map(mark => `${name}: ${mark}`)
  })
}

export async function leaksOfRun(dir: string): Promise<string[]> {
  await home.ok('report', 'bundle', dir, '--out', `${dir}.tgz`)
  await unpack(`${dir}.tgz`, `${dir}.bundle`)
  return [...leaksIn(dir), ...leaksIn(`${dir}.bundle`)]
}
