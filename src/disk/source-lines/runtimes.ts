// Recognises the native code that is not the program's own.
import {basename, dirname} from 'node:path'
import type {Demangled} from './reader.ts'

const anyOf = (names: string): string => `(${names.trim().split(/\s+/).join('|')})`

const RUNTIME_LIBRARIES = anyOf(String.raw`
  ld ld-linux ld-musl libc libm libdl librt libpthread libaio liburing libgcc_s libgomp libstdc\+\+ libc\+\+
  libc\+\+abi libasan libtsan libubsan libstd libacl libattr libselinux unsynced`)
const RUNTIME_LIBRARY = new RegExp(`^${RUNTIME_LIBRARIES}[.-]`)

const INTERPRETERS = anyOf(String.raw`
  sh ash bash dash ksh mksh zsh fish busybox toybox coreutils [gm]?awk python pypy nodejs deno bun ruby perl php
  lua luajit tclsh java beam\.smp beam erl_child_setup dotnet`)
const INTERPRETER = new RegExp(String.raw`^${INTERPRETERS}[\d.]*[dmt]?$`)
const INTERPRETER_LIBRARIES = anyOf(String.raw`
  python[\d.]*[dmt]? pypy[\d.]*-c node ruby perl php\d* coreclr System\.Native`)
const INTERPRETER_LIBRARY = new RegExp(String.raw`^lib${INTERPRETER_LIBRARIES}(-[\d.]+)?\.so`)
const JDK_LIBRARY = /^lib(jvm|java|jli|nio|zip)\.so$/
/** The extension modules that come with Python, Perl and Ruby. */
const BUNDLED_EXTENSION = /\/lib-dynload\/|\/perl(-base|5?\/[\d.]+)\/(.*\/)?auto\/|\/ruby\/\d[\d.]*\//
const FILE_UTILITIES = anyOf(`
  cat chmod chown cp cut dd echo fallocate find flock grep head install link ln mkdir mkfifo mktemp mv printf rm rmdir
  sed seq shred sort split sync tail tee touch tr truncate uniq unlink xargs yes`)
const FILE_UTILITY = new RegExp(`^${FILE_UTILITIES}$`)

/** The C library, a wrapper of system calls, a compiler's runtime, or chronik's preloaded library. */
export function isRuntimeLibrary(module: string): boolean {
  return RUNTIME_LIBRARY.test(basename(module))
}

/** A shell, a file utility or an interpreter: the line that matters is in a script. */
export function runsScripts(module: string): boolean {
  const name = basename(module)
  const isInstalled = /^s?bin$/.test(basename(dirname(module)))
  return (
    INTERPRETER.test(name) ||
    INTERPRETER_LIBRARY.test(name) ||
    JDK_LIBRARY.test(name) ||
    BUNDLED_EXTENSION.test(module) ||
    (isInstalled && FILE_UTILITY.test(name))
  )
}

/** Through these, an interpreter makes its calls. */
export function servesInterpreter(module: string): boolean {
  return /^lib(uv|ffi)[.-]/.test(basename(module))
}

const RUNTIME_FILES = [
  /^\/usr\/include\/|\/sysroot\/usr\/include\/|\/include\/(\w+-[\w-]+\/)?c\+\+\/|\/lib(64)?\/(gcc|clang)\//,
  /^\/rustc\/|^\/rust\/deps\/|\/rustlib\/src\/|(^|\/)library\/(std|core|alloc)\/src\//,
  /\/(libc|rustix|nix)-\d[^/]*\/src\/.*\.rs$|\/tokio-\d[^/]*\/src\/(runtime|task|loom|util)\//,
  /(^|\/)(sysdeps|csu|libio|nptl|libstdc\+\+-v3|runtime\/cgo)\/|(^|\/)cgo-gcc-prolog$/,
]

/** Crates that only wrap system calls count as part of the standard library. */
const RUST_RUNTIME = /^(std|core|alloc|libc|rustix|nix|__rustc)::|^tokio::(runtime|task|loom|util)::/
const CPP_RUNTIME = /^(std|__gnu_cxx|__cxxabiv1)::/
/** What a statically linked C library has between a program and its system calls. */
const C_FUNCTIONS = anyOf(`
  clone3? start start_thread libc_start_main_stage2 exit syscall sccp open openat creat close p?writev?2? pwrite64v?2?
  new_do_write fsync fdatasync sync syncfs sync_file_range msync mmap munmap f?truncate (posix_)?fallocate rename
  renameat2? remove (un|sym)?link(at)? mkdir(at)? rmdir f?chmod mko?stemps? sendfile copy_file_range fopen freopen
  fclose fflush fwrite fputs puts f?putc fseeko? v?[fd]?printf execute_native_thread_routine`)
const C_RUNTIME = new RegExp(`^(__|_IO_|_dl_|_start$|x?_cgo_|crosscall|rust_begin_unwind)|^${C_FUNCTIONS}(64)?$`)

/** Whether a frame belongs to a standard library that was compiled or linked into the program. */
export function isRuntimeFrame({name, language}: Demangled, file: string | undefined): boolean {
  if (file && RUNTIME_FILES.some(pattern => pattern.test(file))) return true
  if (language === 'rust') return isRustRuntime(name)
  if (language === 'c++') return CPP_RUNTIME.test(name)
  return !file && C_RUNTIME.test(name)
}

/** `<Type as Trait>::method` is the program's own if the type or the trait is. */
function isRustRuntime(name: string): boolean {
  if (!name.startsWith('<')) return RUST_RUNTIME.test(name)
  const type = /^<(?:[&*]|mut |const |dyn )*(\w+::[\w:]*)/.exec(name)?.[1]
  const trait = / as (\w+::[\w:]*)(?!.* as )/.exec(name)?.[1]
  return [type, trait].every(path => path === undefined || RUST_RUNTIME.test(path))
}
