// Compiles and drives Produce.java.
import {spawn} from 'node:child_process'
import {delimiter, join} from 'node:path'
import {createInterface} from 'node:readline'
import {andUndo, ended, inScratch, root} from './measure.mjs'

/** Calls `run` with a function that produces one load and returns its figures. All loads share one JVM. */
export function withJavaProducer(jars, run) {
  return inScratch(async dir => {
    const classPath = ['-cp', `${dir}${delimiter}${join(jars, '*')}`]
    await ended('javac', ['-d', dir, ...classPath, join(root, 'scripts', 'bench', 'Produce.java')])
    const java = spawn('java', ['-Xmx512m', '-Dlog4j2.level=OFF', ...classPath, 'Produce'], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    // If Java has ended, the missing answer reports it.
    java.stdin.on('error', () => undefined)
    const answers = createInterface({input: java.stdout})[Symbol.asyncIterator]()
    const produce = async ({bootstrap, topic, bytes, rate, leadIn, seconds}) => {
      java.stdin.write(`${bootstrap} ${topic} ${bytes} ${rate} ${leadIn * 1_000} ${seconds * 1_000}\n`)
      const {value = 'has ended'} = await answers.next()
      if (!/^[\d.]+ [\d.]+ [\d.]+$/.test(value)) throw new Error(`the producer ${value}`)
      const [perSecond, p50, p99] = value.split(' ').map(Number)
      return {perSecond, p50, p99}
    }
    return andUndo(
      () => java.kill('SIGKILL'),
      () => run(produce),
    )
  })
}
