// What is left when a traced process ends: the calls of its other threads, and its tracer.

import {spawnSync} from 'node:child_process'
import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {describe, expect, it, onTestFinished} from 'vitest'
import {tracerPath, withReaper} from '../../../src/disk/tracer/tracer-path.ts'
import {CommandTimeline, NODE} from '../../../src/search/crash/subjects/directory/command-timeline.ts'
import {TracedDirectory} from '../../../src/search/crash/subjects/directory/traced-directory.ts'
import {GeneratedNames} from '../../../src/search/crash/trace/generated-names.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {canTrace} from '../../search/crash/subjects/programs/search.ts'

const hasCompiler = spawnSync('cc', ['--version']).status === 0

const EXITS_AMONG_THREADS = `
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
static volatile int rounds;
static void *change(void *number) {
  char name[9], temporary[9];
  sprintf(name, "f%ld", (long)number), sprintf(temporary, "t%ld", (long)number);
  for (;; rounds++) {
    int fd = open(temporary, O_WRONLY | O_CREAT, 0644);
    if (write(fd, "data", 4) < 0 || ftruncate(fd, 2) || close(fd) || rename(temporary, name) || unlink(name)) abort();
  }
}
int main(void) {
  pthread_t thread;
  for (long i = 0; i < 4; i++) pthread_create(&thread, 0, change, (void *)i);
  while (rounds < 4) usleep(100);
  return 1;
}`

it.runIf(canTrace && hasCompiler)('records the calls in which an exit has ended other threads', async () => {
  const program = join(tempDir(), 'program')
  writeFileSync(`${program}.c`, EXITS_AMONG_THREADS)
  await execa('cc', ['-pthread', `${program}.c`, '-o', program])
  const directory = new TracedDirectory(process.env, new GeneratedNames())
  onTestFinished(() => directory.close())
  const empty = directory.read()
  const call = {command: program, input: new Uint8Array(), tracesOutput: true, withinMs: 30_000, backgroundMs: 5_000}
  for (let runs = 0; runs < 30; runs++) {
    const timeline = new CommandTimeline(empty)
    await directory.run(timeline, call)
    expect(directory.whyIncomplete(timeline.disk(NODE))).toBeUndefined()
  }
})

describe.runIf(canTrace)('the reaper', () => {
  const run = (script: string) => {
    const [program, ...args] = withReaper(['/bin/sh', '-c', script])
    return execa(program, args, {reject: false})
  }

  it('adopts the tracer of a command, and reaps it', async () => {
    const tracerOf = `grep TracerPid /proc/self/status | cut -f 2`
    const {stdout} = await run(`
      set -- $('${tracerPath()}' sh -c 'pid=$(${tracerOf}); echo $pid $(grep PPid /proc/$pid/status | cut -f 2)')
      while [ -e /proc/$1 ]; do :; done
      echo $(($2 - PPID))`)
    expect(stdout).toBe('0')
  })

  it('ends as its child does', async () => {
    const [exited, killed] = await Promise.all([run('exit 7'), run('kill -SEGV $$')])
    expect([exited.exitCode, killed.signal]).toEqual([7, 'SIGSEGV'])
  })

  it.each(['SIGTERM', 'SIGKILL'] as const)('takes its child with it at %s', async signal => {
    const running = run('echo started; exec sleep 600')
    running.stdout.once('data', () => running.kill(signal))
    // The result waits for the end of the output, which the child holds open.
    expect((await running).signal).toBe(signal)
  })
})
