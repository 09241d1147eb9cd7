import {availableParallelism} from 'node:os'
import {kernelText} from './kernel-text.ts'

/** How many CPUs this process may use. A container's quota can make it smaller than the CPU count, or fractional. */
export function cpusAllowed(read = kernelText): number {
  const quotas = read('/proc/self/cgroup')
    .split('\n')
    .flatMap(line => {
      const [, controllers, group] = line.split(':')
      // In a container, the process's own cgroup may be mounted as the root.
      return [group, ''].map(dir => quotaOf(controllers, dir, read))
    })
  return Math.min(availableParallelism(), ...quotas.filter(cpus => cpus > 0))
}

/** Not positive if there is no limit. cgroup v2 lists no controllers. */
function quotaOf(controllers: string | undefined, group: string, read: typeof kernelText): number {
  if (controllers === '') {
    const [quota, period] = read(`/sys/fs/cgroup${group}/cpu.max`).split(' ').map(Number)
    return quota / period
  }
  if (!controllers?.split(',').includes('cpu')) return 0
  const [quota, period] = ['quota', 'period'].map(name => Number(read(`/sys/fs/cgroup/cpu${group}/cpu.cfs_${name}_us`)))
  return quota / period
}
