// `npm run binaries [-- [--write] [FOLDER]...]`: rebuilds the committed binaries (docs/internals/contributing.md).
import {parseArgs} from 'node:util'
import {EXIT} from '../../src/base/errors.ts'
import {packageRoot} from '../../src/base/package-root.ts'
import {BUILDS, type Build, rebuild} from './builds.ts'

interface Request {
  builds: Build[]
  write: boolean
}

const {builds, write} = parseRequest()
try {
  for (const build of builds) {
    for (const {file, isSame} of await rebuild(build, packageRoot(), {write})) {
      const ifDifferent = write ? 'written' : 'DIFFERS'
      console.log(`${(isSame ? 'same' : ifDifferent).padEnd(9)}${file}`)
      if (!isSame && !write) process.exitCode = EXIT.failed
    }
  }
} catch (error) {
  exitWith(EXIT.environment, error)
}
if (process.exitCode) console.error('If you have changed their sources, run: npm run binaries -- --write')

function parseRequest(): Request {
  try {
    const {values, positionals} = parseArgs({options: {write: {type: 'boolean'}}, allowPositionals: true})
    return {builds: positionals.length > 0 ? positionals.map(buildOf) : BUILDS, write: values.write === true}
  } catch (error) {
    return exitWith(EXIT.usage, error)
  }
}

function buildOf(folder: string): Build {
  const found = BUILDS.find(build => build.folder === folder)
  if (!found) throw new Error(`Unknown folder ${folder}: use one of ${BUILDS.map(build => build.folder).join(', ')}.`)
  return found
}

function exitWith(code: number, error: unknown): never {
  console.error(error instanceof Error ? error.message : error)
  process.exit(code)
}
