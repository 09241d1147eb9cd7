// `npm run docs [-- DIR]`: rewrites the generated reference pages, or writes them below DIR.
import {mkdirSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {GENERATED_FILES} from './pages.ts'

const [root = join(import.meta.dirname, '../..')] = process.argv.slice(2)
for (const [path, render] of Object.entries(GENERATED_FILES)) {
  mkdirSync(dirname(join(root, path)), {recursive: true})
  writeFileSync(join(root, path), render())
  if (path.endsWith('.md')) console.log(path)
}
