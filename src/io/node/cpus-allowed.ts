import {availableParallelism} from 'node:os'
import {kernelText} from './kernel-text.ts'

/** How many CPUs this process may keep busy: fewer than there are, and maybe a part of one, in a container. */
export function cpusAllowed(read = kernelText): number {
  const quotas = read('/proc/self/cgroup')
    .split('\n')
    .flatMap(line => {
      const [, controllers, group] = line.split(':')
      // Inside of a container its own group may be the root.
      return [group, ''].map(dir => quotaOf(controllers, dir, read))
    })
  return Math.min(availableParallelism(), ...quotas.filter(cpus => cpus > 0))
}

/** No positive number where there is no limit. Control groups of version 2 name no controllers. */
function quotaOf(controllers: string | undefined, group: string, read: typeof kernelText): number {
  if (controllers === '') {
    const [quota, period] = read(`/sys/fs/cgroup${group}/cpu.max`).split(' ').map(Number)
    return quota / period
  }
  if (!controllers?.split(',').includes('cpu')) return 0
  const [quota, period] = ['quota', 'period'].map(name => Number(read(`/sys/fs/cgroup/cpu${group}/cpu.cfs_${name}_us`)))
  return quota / period
}
