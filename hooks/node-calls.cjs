// Logs each call of `fs` that may change or read the traced directory, with its stack, and again when it has ended.
// Most operations are made on other threads, so src/disk/source-lines/interpreters matches them by call, path and time.
const {createHook, executionAsyncResource} = require('node:async_hooks')
const fs = require('node:fs')
const {findSourceMap, syncBuiltinESMExports} = require('node:module')
const {basename, dirname, join, resolve} = require('node:path')
const {fileURLToPath} = require('node:url')
const {threadId} = require('node:worker_threads')

const FRAMES_MAX = 60
/** The argument that names the changed or read file, for each function of `fs`, `fs.promises` and `FileHandle`. */
const TARGET = {
  ...{open: 0, write: 0, writev: 0, writeFile: 0, appendFile: 0, truncate: 0, ftruncate: 0, chmod: 0, fchmod: 0},
  ...{fsync: 0, fdatasync: 0, sync: 0, datasync: 0, mkdir: 0, mkdtemp: 0, unlink: 0, rmdir: 0, rm: 0},
  ...{read: 0, readv: 0, readFile: 0, readdir: 0, opendir: 0},
  ...{rename: 1, link: 1, symlink: 1, copyFile: 1, cp: 1},
}
/** These act on a symbolic link itself. */
const ON_NAMES = new Set(['mkdtemp', 'unlink', 'rmdir', 'rm', 'rename', 'link', 'symlink'])
/** graceful-fs replaces the functions of `fs`, so it counts as a part of it. */
const RUNTIME_FILE = /^node:|\/node_modules\/graceful-fs\//
const PACKAGE = /^.*\/node_modules\/(@[^/]+\/)?[^/]+\//
/** The kinds of asynchronous resource whose callbacks continue the work of their creator. */
const CALLBACKS = new Set(['FSREQCALLBACK', 'Immediate', 'TickObject'])

const root = process.env.CHRONIK_UNSYNCED_ROOT
const {appendFileSync, existsSync, readlinkSync} = fs
const realpathSync = fs.realpathSync.native
const log = join(__dirname, `node-${process.pid}-${threadId}.jsonl`)
/** For each of those resources, the stack at its creation. */
const scheduledBy = new WeakMap()
let isLogging = false
let lastId = 0
/** While a stream works, the stack of the call that it works for. */
let streamStack

/** The hook must not make a call fail. */
function attempt(action) {
  try {
    return action()
  } catch {
    return undefined
  }
}

/** It keeps no descriptor open, because the program may close or reuse any. */
function append(entry) {
  isLogging = true
  attempt(() => appendFileSync(log, `${JSON.stringify({...entry, ms: Number(process.hrtime.bigint()) / 1e6})}\n`))
  isLogging = false
}

/**
 * The program's frames, the innermost first. A helper package often makes its call from a callback, where no other
 * code is on the stack. The frames that have scheduled that callback are then added.
 */
function currentStack() {
  const frames = synchronousStack()
  const packages = new Set(frames.map(({file}) => PACKAGE.exec(file)?.[0]))
  if (packages.size !== 1 || packages.has(undefined)) return frames
  return [...frames, ...(scheduledBy.get(executionAsyncResource()) ?? [])].slice(0, FRAMES_MAX)
}

function followCallbacks() {
  createHook({
    init(_id, type, _trigger, resource) {
      if (CALLBACKS.has(type)) attempt(() => scheduledBy.set(resource, currentStack()))
    },
  }).enable()
}

function synchronousStack() {
  const {stackTraceLimit, prepareStackTrace} = Error
  const holder = {}
  const sites = attempt(() => {
    Object.assign(Error, {stackTraceLimit: FRAMES_MAX, prepareStackTrace: (_, all) => all})
    Error.captureStackTrace(holder)
    return holder.stack
  })
  attempt(() => Object.assign(Error, {stackTraceLimit, prepareStackTrace}))
  const isOwn = file => file && file !== __filename && !RUNTIME_FILE.test(file)
  return attempt(() => sites.filter(site => isOwn(site.getFileName())).map(frameOf)) ?? []
}

/** Node.js has source maps if the program or its loader has enabled them. */
function frameOf(site) {
  const [file, line] = [site.getFileName(), site.getLineNumber()]
  const source = findSourceMap(file)?.findEntry(line - 1, site.getColumnNumber() - 1)
  const name = site.getFunctionName() ?? site.getMethodName() ?? '<anonymous>'
  if (!source?.originalSource) return {function: name, file, line}
  return {function: name, file: source.originalSource, line: source.originalLine + 1}
}

/** `target`: a path, a URL, a descriptor or a `FileHandle`. Undefined: it is outside the traced directory. */
function tracedPath(target, followsLink) {
  const fd = target.fd ?? target
  const named = () => resolve(target instanceof URL ? fileURLToPath(target) : String(target))
  const path = typeof fd === 'number' ? readlinkSync(`/proc/self/fd/${fd}`) : realPath(named(), followsLink)
  return `${path}/`.startsWith(`${root}/`) ? path.slice(root.length + 1) || '.' : undefined
}

function realPath(path, followsLink) {
  if (followsLink && existsSync(path)) return realpathSync(path)
  return join(realPath(dirname(path), true), basename(path))
}

/** Returns the function that logs its end. Undefined: the call is not logged. */
function begin(call, target) {
  const path = isLogging ? undefined : attempt(() => tracedPath(target, !ON_NAMES.has(call)))
  if (path === undefined) return undefined
  const id = ++lastId
  append({id, call, path, frames: streamStack ?? currentStack()})
  return () => append({id})
}

/** How the end of a call shows. */
const STYLES = {
  sync(invoke, args, end) {
    try {
      return invoke(args)
    } finally {
      end()
    }
  },
  callback(invoke, args, end) {
    const at = args.findLastIndex(arg => typeof arg === 'function')
    if (at < 0) return STYLES.sync(invoke, args, end)
    const callback = args[at]
    args[at] = function (...results) {
      end()
      return Reflect.apply(callback, this, results)
    }
    return endingOnThrow(invoke, args, end)
  },
  promise: (invoke, args, end) => endingOnThrow(invoke, args, end).finally(end),
}

function endingOnThrow(invoke, args, end) {
  try {
    return invoke(args)
  } catch (error) {
    end()
    throw error
  }
}

/** A proxy keeps the function's name, and the symbols that `util.promisify` reads. */
function wrap(owner, name, apply) {
  if (typeof owner[name] === 'function') owner[name] = new Proxy(owner[name], {apply})
}

function wrapCalls(owner, style, {suffix = '', isHandle = false} = {}) {
  for (const [call, at] of Object.entries(TARGET))
    wrap(owner, call + suffix, (original, self, args) => {
      const invoke = given => Reflect.apply(original, self, given)
      const end = begin(call, isHandle ? self : args[at])
      return end ? STYLES[style](invoke, args, end) : invoke(args)
    })
}

/** The class `FileHandle` is not exported. */
function wrapFirstHandle(onStream) {
  let isWrapped = false
  wrap(fs.promises, 'open', (original, self, args) => {
    const opened = Reflect.apply(original, self, args)
    if (isWrapped) return opened
    return opened.then(handle => {
      if (isWrapped) return handle
      isWrapped = true
      wrapCalls(Object.getPrototypeOf(handle), 'promise', {isHandle: true})
      wrap(Object.getPrototypeOf(handle), 'createWriteStream', onStream)
      return handle
    })
  })
}

/**
 * A stream queues its chunks, and writes them later. A chunk belongs to the line that has passed it. The rest, and the
 * chunks of a pipe, belong to the line that has created the stream.
 */
function wrapStreams() {
  const states = new WeakMap()
  const stateOf = stream => states.get(stream) ?? states.set(stream, {created: [], chunks: []}).get(stream)
  const {prototype} = fs.WriteStream
  for (const name of ['write', 'end'])
    wrap(prototype, name, (original, stream, args) => {
      const [{created, chunks}, [chunk]] = [stateOf(stream), args]
      if (typeof chunk === 'string' || ArrayBuffer.isView(chunk)) {
        const frames = currentStack()
        chunks.push(frames.length > 0 ? frames : created)
      }
      return Reflect.apply(original, stream, args)
    })
  const stackFor = {
    _construct: ({created}) => created,
    _write: ({chunks}) => chunks.shift(),
    _writev: ({chunks}, [all]) => chunks.splice(0, all.length)[0],
    _destroy: ({created}) => created,
  }
  for (const [name, stackOf] of Object.entries(stackFor))
    wrap(prototype, name, (original, stream, args) => {
      const outer = streamStack
      streamStack = stackOf(stateOf(stream), args) ?? []
      try {
        return Reflect.apply(original, stream, args)
      } finally {
        streamStack = outer
      }
    })
  const noting = (stream, result) => {
    stateOf(stream).created = currentStack()
    return result
  }
  const onStream = (original, self, args) => {
    const result = Reflect.apply(original, self, args)
    return noting(result ?? self, result)
  }
  fs.WriteStream = new Proxy(fs.WriteStream, {
    apply: onStream,
    construct(original, args, newTarget) {
      const stream = Reflect.construct(original, args, newTarget)
      return noting(stream, stream)
    },
  })
  wrap(fs, 'createWriteStream', onStream)
  return onStream
}

if (root) {
  wrapCalls(fs, 'sync', {suffix: 'Sync'})
  wrapCalls(fs, 'callback')
  wrapCalls(fs.promises, 'promise')
  wrapFirstHandle(wrapStreams())
  followCallbacks()
  syncBuiltinESMExports()
}
