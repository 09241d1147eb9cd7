// One measured `chronik verify` of a checkout, for the benchmarks that run whole suites.
//   --set K=V    a setting of the engine; it can be repeated
//   --user NAME  runs chronik as this user, for a program that refuses root
//   --keep DIR   keeps the run folders and the output there
import {execFileSync, spawn} from 'node:child_process'
import {once} from 'node:events'
import {chownSync, closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {andUndo, inScratch, machineCpuMs, root} from './measure.mjs'
import {typedPath} from './old-release.mjs'

const ENGINES = {
  store: {name: 'the small store', file: 'test/servers/store/engine.ts'},
  raft: {name: 'the small Raft server', file: 'test/servers/raft-server/engine.ts'},
  nats: {name: 'NATS'},
  kafka: {name: 'Kafka'},
  rabbitmq: {name: 'RabbitMQ'},
}

/** The name and the flags of a built-in engine, of a server of the tests, or of an engine file. */
export function engineOf(word, {set = []}) {
  const {name = basename(word), file} = ENGINES[word] ?? {}
  const path = file ? join(root, file) : /\.[cm]?[jt]s$/.test(word) && typedPath(word)
  return {name: [name, ...set].join(', '), args: ['--engine', path || word, ...set.flatMap(pair => ['--set', pair])]}
}

/**
 * A run that fails is measured too, and so is one that is interrupted after `limitMs`. The times are real ones, whereas
 * those of the report's steps are on the cluster's clock. `cpuMs` is that of the whole machine.
 */
export function runSuite(tree, args, {keep, user}, {limitMs, onStart} = {}) {
  const run = async dir => {
    const [out, log] = [join(dir, 'run'), join(dir, 'output.log')]
    const output = openSync(log, 'w')
    const options = {cwd: dir, stdio: ['ignore', output, output], ...(user && asUser(user.at(-1), dir))}
    const began = {ms: performance.now(), cpuMs: machineCpuMs()}
    const child = spawn(process.execPath, [join(tree, 'bin/run.js'), 'verify', ...args, '--out', out], options)
    closeSync(output)
    onStart?.(child.pid)
    let wasCut = false
    const limit =
      limitMs &&
      setTimeout(() => {
        wasCut = child.kill('SIGINT')
      }, limitMs)
    await andUndo(
      () => child.kill('SIGINT'),
      () => once(child, 'close'),
    )
    clearTimeout(limit)
    const times = {wallMs: performance.now() - began.ms, cpuMs: machineCpuMs() - began.cpuMs}
    const file = join(out, 'report.json')
    const report = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined
    return {...times, report, wasCut, dir, lastLine: readFileSync(log, 'utf8').trim().split('\n').at(-1)}
  }
  if (!keep) return inScratch(run)
  const kept = typedPath(keep.at(-1))
  mkdirSync(kept, {recursive: true})
  return run(mkdtempSync(join(kept, `${args[0]}-`)))
}

/** The options of `spawn` for another user, whose home is `dir`. */
function asUser(name, dir) {
  const [uid, gid] = ['-u', '-g'].map(flag => Number(execFileSync('id', [flag, '--', name], {encoding: 'utf8'})))
  chownSync(dir, uid, gid)
  return {uid, gid, env: {PATH: process.env.PATH, HOME: dir, LANG: 'C.UTF-8'}}
}
