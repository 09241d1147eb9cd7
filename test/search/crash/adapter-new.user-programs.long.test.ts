import {execa} from 'execa'
import {afterEach, beforeEach, describe, expect, it, type TestContext} from 'vitest'
import {type AdapterStarter, STARTER_LANGUAGES, type StarterLanguage} from '../../../src/cli/adapter-starters.ts'
import type {Report} from '../../../src/report/report.ts'
import {STORE_KINDS, type StoreKind} from '../../../src/search/crash/subjects/adapter/protocol.ts'
import {Home} from '../../helpers/chronik.ts'
import {sampled, sized} from '../../helpers/sized.ts'
import {expectProtocol} from '../../helpers/starters.ts'

/** Each succeeds if the language's tools are installed. */
const PROBES: Record<StarterLanguage, string> = {
  go: 'go version',
  rust: 'cargo --version',
  python: 'python3 -c "import sys; assert sys.version_info >= (3, 10)"',
  java: 'javac -version',
  c: 'cc --version',
  javascript: 'node --version',
}

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

/** Returns the command that starts the adapter. The build uses the real home, which has the tools and their caches. */
async function built(language: StarterLanguage, kind: StoreKind, {skip}: TestContext): Promise<string> {
  skip((await execa(PROBES[language], {shell: true, reject: false})).failed, `needs the tools for ${language}`)
  const {stdout} = await home.ok('adapter', 'new', '--language', language, '--kind', kind, '--json')
  const {build, adapter} = JSON.parse(stdout) as AdapterStarter
  if (build) expect((await execa(build, {shell: true, cwd: home.dir})).stderr).not.toMatch(/warning/i)
  return adapter
}

describe.for(STARTER_LANGUAGES)('the starter in %s', language => {
  it.for(STORE_KINDS)('for %s follows the protocol', async (kind, context) => {
    await expectProtocol(await built(language, kind, context), kind, home.dir)
  })

  // The kinds of one language share the code that writes and syncs.
  const oneKind = STORE_KINDS[STARTER_LANGUAGES.indexOf(language) % STORE_KINDS.length]
  const isSearched = sampled(STARTER_LANGUAGES).includes(language)
  const kinds = sized<readonly StoreKind[]>({long: isSearched ? [oneKind] : [], large: STORE_KINDS})

  it.for(kinds)('for %s passes the search', {timeout: 600_000}, async (kind, context) => {
    context.skip(process.platform !== 'linux', 'needs Linux')
    const {stdout} = await home.ok('crash', '--adapter', await built(language, kind, context), '--json')
    const report = JSON.parse(stdout) as Report
    expect(report).toMatchObject({result: 'pass', open: []})
    expect(report.coverage?.states).toBeGreaterThan(100)
  })
})
