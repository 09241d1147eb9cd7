import {whyNoTracing} from '../../src/disk/tracer/tracer.ts'

/** This machine lets processes share chronik's clock. */
export const hasClock = process.platform === 'linux' && process.arch === 'x64' && (await whyNoTracing()) === undefined
