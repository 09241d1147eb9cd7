// `npm run bench [-- NAME… [--FLAG=N…]]`: the figures that users feel, as ratios measured in one run.
import {existsSync, readdirSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {setUp} from './setup.mjs'

const folder = join(dirname(fileURLToPath(import.meta.url)), 'bench')
const all = readdirSync(folder)
  .filter(f => f.startsWith('bench-'))
  .map(f => f.slice('bench-'.length).replace(/\.mjs$/, ''))
  .sort()
/** Each of these gives a list of texts. All other flags take a number: `--kills=2`, `--kills 2`. */
const TEXT_FLAGS = ['engines', 'rows', 'stores', 'set', 'old', 'user', 'keep']
const words = process.argv.slice(2)
const names = []
const flags = {}
let malformed
while (words.length > 0) {
  const word = words.shift()
  const [, name, value = name && words.shift()] = /^--([^=]*)(?:=(.*))?$/s.exec(word) ?? []
  if (name === undefined) names.push(word)
  else if (TEXT_FLAGS.includes(name) && value) flags[name] = [...(flags[name] ?? []), value]
  else if (/^\d+(\.\d+)?$/.test(value ?? '')) flags[name] = Number(value)
  else
    malformed ??= `${word}: ${TEXT_FLAGS.includes(name) ? 'a value is missing' : 'a flag takes a number, as in --runs=3'}`
}
const unknown = names.find(name => !all.includes(name))

if (unknown !== undefined) {
  process.stderr.write(`No benchmark "${unknown}". There are: ${all.join(' ')}\n`)
  process.exitCode = 2
} else if (malformed !== undefined) {
  process.stderr.write(`${malformed}\n`)
  process.exitCode = 2
} else {
  process.exitCode = setUp()
  if (!process.exitCode)
    for (const name of names.length > 0 ? names : all) {
      const file = join(folder, `bench-${name}.mjs`)
      if (!existsSync(file)) continue
      process.stdout.write(`${name}\n`)
      await (await import(file)).default(flags)
    }
}
