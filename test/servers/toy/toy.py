"""toy.py NODE MODE LISTEN_PORT ADVERTISED_PORT...: a mock Kafka broker with known behaviour, run in a cluster's directory.
Each node appends to its own log, and reads the logs of all nodes under one lock.
MODE sound: fsyncs before it acknowledges. nosync: never fsyncs records. forget: drops its last 5 batches at every start."""
import fcntl, json, os, socketserver, struct, sys, threading, time
ME, MODE, PORT = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])
NODES = dict(enumerate(map(int, sys.argv[4:]), 1))
open(f'lock.pid{ME}', 'w').write(str(os.getpid()))
APIS = {0: 3, 1: 4, 2: 2, 3: 4, 18: 2, 19: 2, 20: 1, 22: 0}
P = lambda f, *v: struct.pack('>' + f, *v)
S = lambda s: P('h', len(s)) + s.encode()
A = lambda xs: P('i', len(xs)) + b''.join(xs)
def alive(n):
    try: return 'toy.py' in open('/proc/%d/cmdline' % int(open(f'lock.pid{n}').read())).read()
    except Exception: return False
live = lambda: [n for n in NODES if n == ME or alive(n)]
if MODE == 'forget' and os.path.exists(f'node{ME}/data/log'):
    lines = open(f'node{ME}/data/log').readlines(); open(f'node{ME}/data/log', 'w').writelines(lines[:-5] + [l for l in lines[-5:] if 'batch' not in l])
out = os.open(f'node{ME}/data/log', os.O_WRONLY | os.O_APPEND | os.O_CREAT); os.fsync(os.open(f'node{ME}/data', os.O_RDONLY))
lock, mutex, at, topics, logs = open('lock.toy', 'a'), threading.Lock(), dict.fromkeys(NODES, 0), {}, {}
def catch_up():
    new = []
    for n in at:
        if not os.path.exists(f'node{n}/data/log'): continue
        with open(f'node{n}/data/log', 'rb') as f:
            if os.fstat(f.fileno()).st_size < at[n]: at.update(dict.fromkeys(NODES, 0)); topics.clear(); logs.clear(); return catch_up()
            f.seek(at[n]); text = f.read(); at[n] += len(text)
        for line in text.splitlines():
            try: new.append(json.loads(line))
            except ValueError: pass
    for _, kind, name, *r in sorted(new):
        if kind == 'topic': topics[name] = r[0]
        elif kind == 'gone': topics.pop(name, 0)
        else: logs.setdefault((name, r[0]), []).append((r[1], r[2], bytes.fromhex(r[3])))
def put(*e):
    os.write(out, b'\n' + json.dumps([time.monotonic_ns(), *e]).encode())
    if MODE != 'nosync' or e[0] != 'batch': os.fsync(out)
    catch_up()
end = lambda t, p: logs[t, p][-1][1] if logs.get((t, p)) else 0
def answer(b):
    i = 0
    def raw(n):
        nonlocal i; n = max(n, 0); i += n; return b[i - n:i]
    def u(f): return struct.unpack('>' + f, raw(struct.calcsize('>' + f)))
    s = lambda: raw(u('h')[0]).decode()
    each = lambda f: [f() for _ in range(u('i')[0])]
    parts = lambda f: A(each(lambda: (lambda t: S(t) + A(each(lambda: f(t, u('i')[0]))))(s())))
    key, v, _ = u('hhi'); s()
    if key == 18: return P('h', 35 if v > 2 else 0) + A([P('hhh', k, 0 if k == 18 else m, m) for k, m in APIS.items()]) + (P('i', 0) if v in (1, 2) else b'')
    if APIS.get(key) != v: raise EOFError(print('not offered:', key, v, flush=True))
    if key == 22: return P('ihqh', 0, 0, time.time_ns() // 1000, 0)
    if key == 3:
        up, ints = live(), lambda xs: A([P('i', x) for x in xs]); names = list(topics) if b[i:i + 4] == b'\xff' * 4 else each(s)
        return P('i', 0) + A([P('i', n) + S('127.0.0.1') + P('ih', NODES[n], -1) for n in up]) + S('toy') + P('i', up[0]) + A([
            P('h', 0 if t in topics else 3) + S(t) + b'\0' + A([P('hii', 0, p, up[p % len(up)]) + ints(NODES) + ints(up) for p in range(topics.get(t, 0))]) for t in names])
    if key == 19:
        def create():
            t, (n, _) = s(), u('ih'); given = each(lambda: (u('i'), each(lambda: u('i')))); each(lambda: (s(), s())); old = t in topics
            if not old: put('topic', t, max(n, len(given), 1))
            return S(t) + P('hh', 36 if old else 0, -1)
        return P('i', 0) + A(each(create))
    if key == 20: return P('i', 0) + A([put('gone', t) or S(t) + P('h', 0) for t in each(s)])
    if key == 0:
        def produce(t, p):
            r = raw(u('i')[0]); base = next((o for o, _, x in logs.get((t, p), []) if r[43] != 255 and x[43:57] == r[43:57]), None)
            if base is None: base = end(t, p); put('batch', t, p, base, base + struct.unpack('>i', r[57:61])[0], (P('q', base) + r[8:]).hex())
            return P('ihqq', p, 0, base, -1)
        s(); u('hi'); return parts(produce) + P('i', 0)
    if key == 2: u('ib'); return P('i', 0) + parts(lambda t, p: P('ihqq', p, 0, -1, 0 if u('q')[0] == -2 else end(t, p)))
    def fetch(t, p):
        o, _ = u('qi'); r = b''.join(x for _, e, x in logs.get((t, p), []) if e > o)
        return P('ihqqii', p, 1 if o > end(t, p) else 0, end(t, p), end(t, p), 0, len(r)) + r
    u('iiiib'); return P('i', 0) + parts(fetch)
class Talk(socketserver.StreamRequestHandler):
    def handle(self):
        try:
            while head := self.rfile.read(4):
                b = self.rfile.read(int.from_bytes(head, 'big'))
                if b[:2] == b'\0\1': time.sleep(.05)
                with mutex:
                    fcntl.flock(lock, fcntl.LOCK_EX)
                    try: catch_up(); r = b[4:8] + answer(b)
                    finally: fcntl.flock(lock, fcntl.LOCK_UN)
                self.wfile.write(P('i', len(r)) + r)
        except (EOFError, ConnectionError): pass
T = socketserver.ThreadingTCPServer; T.allow_reuse_address = T.daemon_threads = True; T.request_queue_size = 64
T(('127.0.0.1', PORT), Talk).serve_forever()
