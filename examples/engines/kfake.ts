// kfake, the Kafka broker of the franz-go project. Its installer needs Go.
//   chronik engine install examples/engines/kfake.ts
//   chronik verify recovery --engine examples/engines/kfake.ts
import {execFileSync} from 'node:child_process'
import {fileURLToPath} from 'node:url'
import {defineEngine} from 'chronik/engine'

export default defineEngine({
  command: ({dir, listen, advertise}) => [
    './kfake/kfake',
    '-dir',
    dir,
    '-listen',
    listen.client,
    '-advertise',
    advertise.client,
  ],
  durability: {acknowledged: 'fsynced'},
  maxNodes: 1,
  nodeId: number => number - 1,
  // These do not survive SIGKILL (persist.go and 21_delete_records.go of kfake). Remove them to see the suite fail.
  unsupported: {
    idempotence: 'kfake saves sequence numbers only on a clean shutdown',
    transactions: 'kfake writes no abort marker for a transaction that a crash left open',
    'delete-records': 'kfake does not persist the log start offset',
  },
  install() {
    const home = fileURLToPath(new URL('kfake', import.meta.url))
    execFileSync('go', ['build', '-o', 'kfake', '.'], {cwd: home})
    return {home}
  },
})
