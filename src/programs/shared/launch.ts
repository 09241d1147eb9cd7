// What `node dist/NAME.cjs` runs for a program that is started often; as CommonJS it spares the loader of ES modules.
// The program itself is dist/NAME.js: a script whose value is one function, because Node.js 20 caches no bytecode of
// modules. scripts/build.mjs makes both.
import {pathToFileURL} from 'node:url'
import {compileCached} from '../../base/tuning/code-cache.ts'

type Program = (
  require: NodeJS.Require,
  importModule: (name: string) => Promise<unknown>,
  url: string,
  module: NodeJS.Module,
) => void

const program: Program = compileCached(__filename.replace(/\.cjs$/, '.js')).runInThisContext()
program(require, name => import(name), pathToFileURL(__filename).href, module)
