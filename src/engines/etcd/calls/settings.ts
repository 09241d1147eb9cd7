// The settings with which `verify restart` starts etcd.
import type {EngineOptions} from '../../api.ts'
import {knownFlag} from '../help.ts'

type Settings = Record<string, string>

/** This one would reject the client's own requests. */
const GATES_LEFT_OUT = /^(All(Alpha|Beta)|StopGRPCServiceOnDefrag)$/

/** `help` is the output of `etcd --help`, which names the flags and feature gates of the release. */
export function settingsOf(help: string): Settings[][] {
  const flag = (name: string, value: string): Settings => knownFlag(help, name, value)
  return [
    // The default takes 60 ms of CPU for each password.
    [{'bcrypt-cost': '4'}],
    [500, 5, 50].map(entries => ({'snapshot.interval.entries': String(entries)})),
    [{}, {'segment.bytes': '65536'}],
    [{}, {'backend-batch-interval': '1h'}, {'backend-batch-interval': '1h'}, {'backend-batch-limit': '1'}],
    [{}, {}, {}, {'quota-backend-bytes': '1048576'}],
    [{}, {}, {}, {}, {}, {}, {}, {'auto-compaction-retention': '3s'}],
    [{}, flag('compaction-batch-limit', '2')],
    [{}, flag('backend-bbolt-freelist-type', 'array')],
    [{}, flag('bootstrap-defrag-threshold-megabytes', '1')],
    [{}, ...gatesOf(help), ...(help.includes('--feature-gates') ? [] : [flag('enable-lease-checkpoint', 'true')])],
  ]
}

/** Each gate with the opposite of its default, and then all of them. */
function gatesOf(help: string): Settings[] {
  const gates = [...help.matchAll(/(\w+)=true\|false \(\w+ - default=(\w+)\)/g)]
    .filter(([, name]) => !GATES_LEFT_OUT.test(name))
    .map(([, name, isOn]) => `${name}=${isOn !== 'true'}`)
  // etcd refuses either gate for lease checkpoints without the other.
  const checkpoints = gates.filter(gate => gate.startsWith('LeaseCheckpoint'))
  const lists = [checkpoints, ...gates.filter(gate => !checkpoints.includes(gate)).map(gate => [gate]), gates]
  return lists.filter(list => list.length > 0).map(list => ({'feature-gates': list.join(',')}))
}

/** Whether the period of automatic compaction is so short that a reader must wait for it. */
export function compactsItself({properties = {}}: EngineOptions): boolean {
  const isPeriodic = properties['auto-compaction-mode'] !== 'revision'
  return isPeriodic && /^[1-9](\d*ms|s)$/.test(properties['auto-compaction-retention'] ?? '')
}
