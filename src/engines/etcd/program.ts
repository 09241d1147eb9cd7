import {UsageError} from '../../base/errors.ts'
import {isOlder} from '../api.ts'
import type {GoProgram} from '../go-program.ts'

const MODULE = 'go.etcd.io/etcd/server/v3'
export const SEGMENT_BYTES_VARIABLE = 'CHRONIK_SEGMENT_BYTES'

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
    const files = {'go.mod': `module etcd\n\ngo 1.21\n\nrequire ${MODULE} v${release}\n`, 'main.go': mainOf(release)}
    return {args: ['-mod=mod', '-buildvcs=false', '.'], files}
  },
}

/** etcd has no flag for the size of WAL segments, only a variable for its own tests. */
function mainOf(release: string): string {
  return `package main

import (
	"os"
	"strconv"

	"${MODULE}/etcdmain"
	"${MODULE}/${isOlder(release, '3.6') ? 'wal' : 'storage/wal'}"
)

func main() {
	if bytes, err := strconv.ParseInt(os.Getenv("${SEGMENT_BYTES_VARIABLE}"), 10, 64); err == nil {
		wal.SegmentSizeBytes = bytes
	}
	etcdmain.Main(os.Args)
}
`
}
