import {beforeEach, expect, it, vi} from 'vitest'
import {WRITE_TRACKING} from '../../src/disk/power-loss/undo/mechanism.ts'
import {chooseMechanism, powerLossSupport} from '../../src/disk/tracer/mechanism.ts'
import {type Program, programAt} from '../../src/disk/tracer/program.ts'
import {tracerPath, whyNoTracing} from '../../src/disk/tracer/tracer.ts'
import {lossyProgram} from '../../src/engines/attached/command.ts'

vi.mock('../../src/disk/tracer/tracer.ts', {spy: true})

beforeEach(({skip}) => {
  skip(process.platform !== 'linux', 'Linux only')
  vi.mocked(whyNoTracing).mockResolvedValue(undefined)
})

const choose = (kind: Program['kind']) => chooseMechanism({path: 'broker', kind, arch: 'x64'})

it('traces every program but the JVM', async () => {
  for (const kind of ['Go', 'static', 'other'] as const) expect(await choose(kind)).toBe('ptrace')
  expect(await choose('Java')).toBe('preload')
  expect(await powerLossSupport()).toMatchObject({isComplete: true})
})

it('without tracing, uses the library where it can work, and otherwise gives the reason', async () => {
  vi.mocked(whyNoTracing).mockResolvedValue('it is forbidden')
  expect(await choose('other')).toBe('preload')
  for (const kind of ['Go', 'static'] as const)
    await expect(choose(kind)).rejects.toMatchObject({
      code: 'CHRONIK_NOT_APPLICABLE',
      message: expect.stringMatching(`broker.* ${kind} .*it is forbidden`),
    })
  expect(await powerLossSupport()).toEqual({isComplete: false, text: expect.stringContaining('it is forbidden')})
  vi.stubEnv(WRITE_TRACKING, 'ptrace')
  await expect(choose('other')).rejects.toThrow('it is forbidden')
})

it(`${WRITE_TRACKING} overrides the choice`, async () => {
  vi.stubEnv(WRITE_TRACKING, 'ptrace')
  expect(await choose('Java')).toBe('ptrace')
  vi.stubEnv(WRITE_TRACKING, 'preload')
  expect(await choose('other')).toBe('preload')
  await expect(choose('Go')).rejects.toThrow(WRITE_TRACKING)
  vi.stubEnv(WRITE_TRACKING, 'fuse')
  await expect(choose('other')).rejects.toThrow('"fuse"')
})

it.each([
  ['cd n{node} && {lossy} OPTS="-a -b" nohup "/opt/my kafka/kafka-server-start.sh" x &', 'Java'],
  ['{lossy} $JAVA_HOME/bin/java kafka.Kafka', 'Java'],
  ['{lossy} ./start-{node}.sh java', 'other'],
  ['{lossy} /dev/null/broker', 'other'],
  ['{lossy}', 'other'],
])('the program of `%s` is %s', (command, kind) => {
  expect(programAt(lossyProgram(command)).kind).toBe(kind)
})

it('recognises a static program', () => {
  expect(programAt(tracerPath())).toMatchObject({kind: 'static', arch: process.arch})
})
