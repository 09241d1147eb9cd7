"""
Runs programs on a new file system in a loop device, and prints what a power loss after each would leave.
The power loss is a copy of the mounted image. Run it as root in its own mount namespace, whose end frees the devices.

Arguments: the file system, and an empty directory. Input and output are JSON.
"""
import ctypes, json, mmap, os, socket, subprocess, sys, time
from pathlib import Path

FILE_SYSTEM, WORK = sys.argv[1], Path(sys.argv[2])
DISK, COPY, LIVE, AFTER = (WORK / name for name in ('disk', 'copy', 'live', 'after'))
WRITE_AND_WAIT = 7
libc = ctypes.CDLL(None)
opened, mappings = set(), {}

def run(*words):
  return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()

def rw(name, flags=0):
  fd = os.open(name, os.O_RDWR | flags, 0o600)
  opened.add(fd)
  return fd

def sync(name):
  fd = os.open(name, os.O_RDONLY); os.fsync(fd); os.close(fd)

def poke(fd, at, data):
  """Writes through a mapping, which stays."""
  key = fd, os.fstat(fd).st_size
  if key not in mappings: mappings[key] = mmap.mmap(fd, 0)
  mappings[key][at:at + len(data)] = data

def bind(name):
  with socket.socket(socket.AF_UNIX) as it: it.bind(name)

def described(path, name):
  """As `treeOf` in model.ts."""
  text = 'folder' if path.is_dir() else 'socket' if path.is_socket() else path.read_bytes().decode('latin1')
  marks = '+x' * (path.is_file() and path.stat().st_mode & 0o100 > 0) + '+attribute' * len(os.listxattr(path))
  return {name: text, f'{name} marks': marks} if marks else {name: text}

def commit():
  """Commits the journal, as its timer or another process does."""
  os.mkdir(LIVE / 'other'); os.rmdir(LIVE / 'other'); sync(LIVE)

def write_back(fd, page, pages):
  """Writes pages as the kernel's flusher does. 0 pages: up to the end."""
  assert libc.sync_file_range(fd, ctypes.c_long(page * 4096), ctypes.c_long(pages * 4096), WRITE_AND_WAIT) == 0

def copy_disk(statistics):
  """Repeats the copy until the device was idle throughout."""
  while True:
    before = statistics.read_text().split()
    run('cp', '--sparse=always', DISK, COPY)
    if before[8] == '0' and statistics.read_text().split() == before: return

def observe(name, initial, program, statistics):
  os.mkdir(LIVE / name); os.chdir(LIVE / name)
  for path, text in initial.items():
    os.mkdir(path) if text == 'folder' else Path(path).write_text(text)
  run('sync', '-f', LIVE)
  scope = dict(os=os, rw=rw, sync=sync, commit=commit, write_back=write_back, poke=poke, bind=bind)
  for line in program.split('\n'):
    # The model assumes that a write changes the modification time, whose resolution can be 10 ms.
    if 'pwrite' in line or 'poke' in line: time.sleep(0.011)
    exec(line, scope)
  copy_disk(statistics)
  while mappings: mappings.popitem()[1].close()
  for fd in opened: os.closerange(fd, fd + 1)
  opened.clear()
  run('mount', '-o', 'loop,nouuid' if FILE_SYSTEM == 'xfs' else 'loop', COPY, AFTER)
  root = AFTER / name
  tree = {key: value for it in root.rglob('*') for key, value in described(it, str(it.relative_to(root))).items()}
  run('umount', AFTER)
  os.chdir(WORK); run('rm', '-r', LIVE / name, COPY)
  return tree

request = json.load(sys.stdin)
LIVE.mkdir(); AFTER.mkdir()
run('truncate', '-s', '300M' if FILE_SYSTEM == 'xfs' else '32M', DISK)
run(f'mkfs.{FILE_SYSTEM}', '-q', '-b', 'size=4096' if FILE_SYSTEM == 'xfs' else '4096', DISK)
run('fallocate', '--dig-holes', DISK)
run('mount', '-o', 'loop', DISK, LIVE)
device = os.stat(LIVE).st_dev
statistics = Path(f'/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat')
json.dump([observe(str(i), request['initial'], it, statistics) for i, it in enumerate(request['programs'])], sys.stdout)
