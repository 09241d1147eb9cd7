// The RabbitMQ on PATH, or else conda-forge's, which micromamba installs.
import {existsSync, mkdirSync} from 'node:fs'
import {join} from 'node:path'
import {setTimeout} from 'node:timers/promises'
import {execa} from 'execa'
import {onPath} from '../../src/base/io/node/on-path.ts'
import {freeLock, takeLock} from '../../src/cluster/supervisor/files/lock.ts'
import {cacheDir} from '../../src/engines/api.ts'

const RELEASE = '4.2.5'
const POLL_MS = 500
const prefix = join(cacheDir(), `rabbitmq-${RELEASE}`)

export const RABBITMQ_SERVER = onPath('rabbitmq-server') ?? join(prefix, 'bin/rabbitmq-server')

/**
 * Several parts of the long tier call this, possibly at the same time. micromamba installs in place, so only the holder
 * of a lock may take the program's existence for a complete installation.
 */
export async function installRabbitMq(): Promise<void> {
  const lockDir = `${prefix}.lock`
  mkdirSync(lockDir, {recursive: true})
  while (takeLock(lockDir)) await setTimeout(POLL_MS)
  try {
    if (!existsSync(RABBITMQ_SERVER))
      await execa`micromamba create -y -p ${prefix} -c conda-forge rabbitmq-server=${RELEASE}`
  } finally {
    freeLock(lockDir)
  }
}
