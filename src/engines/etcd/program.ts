import {UsageError} from '../../base/errors.ts'
import {isOlder} from '../api.ts'
import type {GoProgram} from '../go-program.ts'

const MODULE = 'go.etcd.io/etcd/server/v3'
const MAIN = `package main

import (
	"os"

	"${MODULE}/etcdmain"
)

func main() { etcdmain.Main(os.Args) }
`

export const ETCD: GoProgram = {
  engine: 'etcd',
  title: 'etcd',
  executable: 'etcd',
  version: /^etcd Version: (\d[\w.+-]*)/m,
  latest: '3.7.5',
  oldest: {release: '3.4.0', lack: 'has no /v3 HTTP API'},
  // `go install` refuses etcd's own module, whose go.mod has replace directives.
  source(release) {
    if (isOlder(release, '3.5'))
      throw new UsageError(`chronik builds etcd 3.5 or later. Download ${release}, and pass --binary PATH.`)
    // Without a `go` line, Go would fetch the go.mod of every indirect dependency.
    const files = {'go.mod': `module etcd\n\ngo 1.21\n\nrequire ${MODULE} v${release}\n`, 'main.go': MAIN}
    return {args: ['-mod=mod', '-buildvcs=false', '.'], files}
  },
}
