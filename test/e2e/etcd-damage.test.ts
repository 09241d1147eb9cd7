// Compares the predictions of `wal verify` with real starts of etcd. Installs two releases, which needs Go.
import {cpSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {readDataDirectory} from '../../src/engines/etcd/disk/index.ts'
import {ETCD} from '../../src/engines/etcd/program.ts'
import {findProgram, installProgram} from '../../src/engines/go-program.ts'
import {DAMAGE, MemberFiles} from '../engines/etcd/damage.ts'
import {fill, runEtcd} from '../engines/etcd/real-etcd.ts'
import {Home} from '../helpers/chronik.ts'

const RECOVERED = /newRaft .* term: (\d+), commit: (\d+), applied: \d+, lastindex: (\d+)/
const home = new Home()
afterAll(() => home.remove())

describe.each([ETCD.latest, '3.5.2'])('etcd %s', release => {
  const intact = join(home.dir, release)
  beforeAll(async () => {
    await installProgram(ETCD, {options: {release}, log() {}})
    await runEtcd(findProgram(ETCD, {release}), intact, fill)
  }, 600_000)

  it.each(DAMAGE)('does what is predicted: %s', async (name, _problem, _action, damage) => {
    const dir = `${intact} ${name}`
    cpSync(intact, dir, {recursive: true})
    damage(new MemberFiles(dir))
    const {action, text} = readDataDirectory(dir).nextStart!
    const {hasStarted, log} = await runEtcd(findProgram(ETCD, {release}), dir)
    expect(hasStarted, log.slice(-2_000)).toBe(action !== 'refuses-to-start')
    if (hasStarted) expect(RECOVERED.exec(log)?.slice(1)).toEqual(text.match(/\d+/g))
  })
})
