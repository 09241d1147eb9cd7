import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, it} from 'vitest'
import {cacheDir} from '../../src/engines/releases.ts'
import {installedKafka} from '../helpers/installed-kafka.ts'
import {hasPseudoTerminal} from '../helpers/pseudo-terminal.ts'
import {follow, isLinux} from './guides.setup.ts'

/** The lines of a crash search that count its work, name its files, or repeat a finding. */
const BOOKKEEPING = /^(NOTE |report |rerun:)|^ +(files|see|next) |\(see above\)$/

describe('guides', {timeout: 900_000}, () => {
  beforeEach(({skip}) => skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal'))

  it('README.md: a cluster', () => follow('README.md', {headings: ['The four commands']}))
  it('README.md: etcd', async ({skip}) => {
    skip(!isLinux || !existsSync(join(cacheDir(), 'etcd-3.5.4')), 'needs Linux and `chronik engine install etcd@3.5.4`')
    await follow('README.md', {headings: ['Watch it find one'], omitted: BOOKKEEPING})
  })
  it('labs.md', () => follow('docs/labs.md'))
  it.runIf(isLinux)('your-program.md: a server', () =>
    follow('docs/your-program.md', {headings: ['A single server'], omitted: BOOKKEEPING}),
  )
  it('ci.md', () => follow('docs/ci.md'))
  it('kafka-config.md', async ({skip}) => {
    skip(!installedKafka() || !isLinux, 'needs Linux and `chronik engine install kafka`')
    await follow('docs/kafka-config.md')
  })
})
