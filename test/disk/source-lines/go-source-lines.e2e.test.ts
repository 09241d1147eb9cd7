import {it} from 'vitest'
import {check} from './go-source-lines.setup.ts'

it('a stripped Go program has lines and inlined calls', context => check(['-ldflags=-s -w'], context))
