import {availableParallelism} from 'node:os'
import {expect, it} from 'vitest'
import {cpusAllowed} from '../../../../src/base/io/node/cpus-allowed.ts'

const ALL = availableParallelism()
const quota = (us: number) => ({'cpu/job/cpu.cfs_quota_us': `${us}\n`, 'cpu/job/cpu.cfs_period_us': '100000\n'})

it.each<[string, string, Record<string, string>, number]>([
  ['without control groups', '', {}, ALL],
  ['version 2 without a limit', '0::/job\n', {'job/cpu.max': 'max 100000\n'}, ALL],
  ['version 2 in a container', '0::/job\n', {'cpu.max': '50000 100000\n'}, 0.5],
  ['version 1 without a limit', '1:cpu,cpuacct:/job\n', quota(-1), ALL],
  ['version 1', '2:memory:/\n1:cpu,cpuacct:/job\n', quota(25_000), 0.25],
])('the CPUs that are allowed: %s', (_, groups, files, cpus) => {
  const read = (path: string) => (path === '/proc/self/cgroup' ? groups : files[path.replace('/sys/fs/cgroup/', '')])
  expect(cpusAllowed(path => read(path) ?? '')).toBe(cpus)
})
