// What `node dist/NAME.mjs` runs for a program that is started often. The program itself is dist/NAME.js: a script
// whose value is one function, because Node.js 20 caches no bytecode of modules. scripts/build.mjs makes both.
import {createRequire} from 'node:module'
import {fileURLToPath} from 'node:url'
import {compileCached} from './code-cache.ts'

type Program = (require: NodeJS.Require, importModule: (name: string) => Promise<unknown>, url: string) => void

const {url} = import.meta
const program: Program = compileCached(fileURLToPath(url).replace(/\.mjs$/, '.js')).runInThisContext()
program(createRequire(url), name => import(name), url)
