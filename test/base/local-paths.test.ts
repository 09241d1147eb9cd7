import {tmpdir} from 'node:os'
import {expect, it} from 'vitest'
import {withoutLocalPaths} from '../../src/base/local-paths.ts'

const TOP = tmpdir()

it.each([
  [`File "${TOP}/my project/store.py", line 3`, 'File "./store.py", line 3'],
  [`at save (file://${TOP}/my project/lib/a.mjs:3:9)`, 'at save (./lib/a.mjs:3:9)'],
  [`\t${TOP}/alice/go/pkg/mod/example.org/kv@v1.0.0/db.go:12 +0x1d`, '\texample.org/kv@v1.0.0/db.go:12 +0x1d'],
  [`File "${TOP}/.venv/lib/python3.11/site-packages/kv/db.py"`, 'File "kv/db.py"'],
  [`File "${TOP}/.pyenv/lib/python3.11/json/decoder.py"`, 'File "python3.11/json/decoder.py"'],
  [`open ${TOP}/chronik-x1/node1/wal: no such file`, 'open wal: no such file'],
  [`'${TOP}/alice/server' --dir=${TOP}/alice/data`, "'server' --dir=data"],
  [`at file://${TOP}/alice/a.mjs:1`, 'at a.mjs:1'],
])('%j becomes %j', (text, shared) => expect(withoutLocalPaths(text, `${TOP}/my project`)).toBe(shared))

it.each([
  '/bin/sh -c x >/dev/null',
  `http://127.0.0.1:80${TOP}/a`,
  'key /registry/pods/a',
  `"$work"${TOP}/a`,
  'a/b 1/2',
])('%j stays', text => expect(withoutLocalPaths(text, `${TOP}/my project`)).toBe(text))
