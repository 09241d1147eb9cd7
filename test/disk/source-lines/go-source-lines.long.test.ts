import {it} from 'vitest'
import {check} from './go-source-lines.setup.ts'

it.for([['-trimpath'], ['-buildmode=pie'], ['-buildmode=pie', '-ldflags=-s -w -linkmode=external']])(
  'so has one that is built with %s',
  check,
)
