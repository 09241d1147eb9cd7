// The launcher `dist/NAME.cjs` of a frequently started program. It is CommonJS to avoid the ES module loader. The
// program itself is dist/NAME.js, a script that evaluates to one function, because Node.js 20 caches no bytecode for
// modules. scripts/build.mjs generates both.
import {pathToFileURL} from 'node:url'
import {compileCached} from './code-cache.ts'

type Program = (
  require: NodeJS.Require,
  importModule: (name: string) => Promise<unknown>,
  url: string,
  module: NodeJS.Module,
) => void

const program: Program = compileCached(__filename.replace(/\.cjs$/, '.js')).runInThisContext()
program(require, name => import(name), pathToFileURL(__filename).href, module)
