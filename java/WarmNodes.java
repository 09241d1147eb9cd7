import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Time;

/**
 * Runs one Kafka node after another, for src/engines/kafka/warm-jvm.ts. Run build.sh after a change.
 *
 * <p>It reads the lines "ID start PROPERTIES", "ID start PROPERTIES LOG_FILE" and "ID stop", whose arguments are in
 * base64, and writes lines "ID EVENT TEXT". It halts when its input ends.
 *
 * <p>Several lone nodes can run at a time. Their output and their exits become events. A node with a log file is a member
 * of a cluster, and has the JVM to itself: as with kafka.Kafka, all output is its own, and its exit ends the process.
 */
public final class WarmNodes {
  private static final OutputStream EVENTS = new FileOutputStream(FileDescriptor.out);
  /** Logging and Kafka's exit procedures are global, so the calling thread tells which lone node they concern. */
  private static final ThreadLocal<LoneNode> CURRENT = new InheritableThreadLocal<>();
  /** The member that runs, or ran last. */
  private static volatile Member member;

  public static void main(String[] args) {
    try {
      serve();
    } catch (Throwable error) {
      error.printStackTrace();
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private static void serve() throws Exception {
    System.setOut(new PrintStream(new Output(), false, UTF_8));
    interceptExits();
    // Fails now if this release has other entry points.
    KafkaRaftServer.class.getConstructor(KafkaConfig.class, Time.class);
    KafkaConfig.class.getMethod("fromProps", Properties.class, boolean.class);
    send("0", "ready", "");
    Map<String, Node> nodes = new HashMap<>();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      if (words[1].equals("start")) {
        Properties properties = new Properties();
        properties.load(new ByteArrayInputStream(Base64.getDecoder().decode(words[2])));
        Node node = words.length > 3 ? new Member(words[0], properties, words[3]) : new LoneNode(words[0], properties);
        nodes.put(node.id, node);
        node.starter.start();
      } else {
        new Thread(nodes.remove(words[0])::stop).start();
      }
    }
  }

  private static synchronized void send(String id, String event, String text) {
    try {
      EVENTS.write((id + " " + event + " " + text + "\n").getBytes(UTF_8));
    } catch (IOException parentHasDied) {
      Runtime.getRuntime().halt(0);
    }
  }

  /** The package of Exit depends on the release. */
  private static void interceptExits() throws ReflectiveOperationException {
    Class<?> exit;
    try {
      exit = Class.forName("org.apache.kafka.common.utils.internals.Exit");
    } catch (ClassNotFoundException older) {
      exit = Class.forName("org.apache.kafka.common.utils.Exit");
    }
    Class<?> type = Class.forName(exit.getName() + "$Procedure");
    Object procedure = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
      Node node = CURRENT.get();
      if (node == null) Runtime.getRuntime().halt((int) args[0]);
      send(node.id, "exit", args[0].toString());
      throw new IllegalStateException("The node has exited.");
    });
    for (String setter : List.of("setExitProcedure", "setHaltProcedure")) exit.getMethod(setter, type).invoke(null, procedure);
  }

  private abstract static class Node {
    final String id;
    final Thread starter;
    final Properties properties;
    final SkippingTime time = new SkippingTime();
    volatile boolean isStopping;
    private final ThreadGroup threads;
    private volatile KafkaRaftServer server;

    Node(String id, Properties properties) {
      this.id = id;
      this.properties = properties;
      threads = new ThreadGroup(id);
      starter = new Thread(threads, this::start);
    }

    abstract void startHasFailed(boolean isMisconfigured);

    abstract void log(String line);

    /**
     * A new controller grants each broker a session, and refuses its registration until that has expired. This skips the
     * wait. Returns whether the line is that of a new controller.
     */
    boolean skipsOldSessions(String line) {
      boolean isActivation = line.contains("Performing controller activation");
      if (isActivation) time.skip(sessionMs());
      return isActivation;
    }

    long sessionMs() {
      return Long.parseLong(properties.getProperty("broker.session.timeout.ms", "9000"));
    }

    void start() {
      KafkaConfig config = null;
      try {
        config = KafkaConfig.fromProps(properties, false);
        server = new KafkaRaftServer(config, time);
        server.startup();
        send(id, "started", "");
      } catch (Throwable error) {
        error.printStackTrace(System.out);
        startHasFailed(config == null || error instanceof LinkageError);
      }
    }

    void stop() {
      isStopping = true;
      try {
        starter.interrupt();
        starter.join();
        // The shutdown would wait up to 200 ms for each of these.
        for (Thread thread : liveThreads()) if (thread.getName().matches("(?i).*expiration-?reaper.*")) thread.interrupt();
        if (server != null) server.shutdown();
        joinThreads();
        requireUnlocked();
        send(id, "stopped", "");
      } catch (Throwable error) {
        error.printStackTrace(System.out);
        send(id, "leaked", "");
      }
    }

    private Thread[] liveThreads() {
      Thread[] all = new Thread[threads.activeCount() + 16];
      return Arrays.copyOf(all, threads.enumerate(all));
    }

    private void joinThreads() throws InterruptedException {
      for (Thread thread : liveThreads()) {
        // These pools belong to the JVM, although one node has started them.
        if (thread.getName().matches("(metrics-meter-tick|ForkJoinPool|CompletableFuture).*")) continue;
        thread.join(2_000);
        if (thread.isAlive()) throw new IllegalStateException(thread.getName());
      }
    }

    /** A start that fails may leave the directory locked, which would fail the next one. */
    private void requireUnlocked() throws IOException {
      Path lock = Path.of(properties.getProperty("log.dirs"), ".lock");
      if (!Files.exists(lock)) return;
      try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE)) {
        channel.tryLock();
      }
    }
  }

  private static final class LoneNode extends Node {
    private volatile boolean isRegistering;

    LoneNode(String id, Properties properties) {
      super(id, properties);
    }

    @Override
    void start() {
      CURRENT.set(this);
      super.start();
    }

    @Override
    void startHasFailed(boolean isMisconfigured) {
      // kafka.Kafka exits with this code.
      send(id, isMisconfigured ? "misconfigured" : "exit", "1");
    }

    @Override
    void stop() {
      CURRENT.set(this);
      super.stop();
    }

    /** The shorter skips bring forward the periodic task that fences the other brokers. */
    @Override
    void log(String line) {
      if (isStopping) return;
      if (skipsOldSessions(line)) isRegistering = true;
      if (isRegistering) time.skip(sessionMs() / 8);
      if (line.contains("Successfully registered broker")) isRegistering = false;
      send(id, "log", line);
    }
  }

  /** Its stop stands for a kill, and the caller discards what that writes. */
  private static final class Member extends Node {
    private final PrintStream logFile;
    private volatile boolean isRegistered;

    Member(String id, Properties properties, String logFile) throws IOException {
      super(id, properties);
      properties.setProperty("controlled.shutdown.enable", "false");
      properties.setProperty("metrics.jmx.exclude", ".*");
      this.logFile = new PrintStream(new FileOutputStream(new String(Base64.getDecoder().decode(logFile), UTF_8), true));
      System.setErr(System.out);
      member = this;
    }

    @Override
    void startHasFailed(boolean isMisconfigured) {
      if (!isStopping) Runtime.getRuntime().halt(1);
    }

    /** After a later election, the sessions are those of running brokers. */
    @Override
    void log(String line) {
      if (isStopping) return;
      if (!isRegistered) skipsOldSessions(line);
      if (line.contains("Successfully registered broker")) isRegistered = true;
      logFile.writeBytes((line + "\n").getBytes(UTF_8));
    }

    @Override
    void stop() {
      logFile.close();
      time.expireTimersOf(Thread.currentThread());
      super.stop();
    }
  }

  /** A skip moves only the monotonic clock. Retention and the timestamps of records use the wall clock. */
  private static final class SkippingTime implements Time {
    private static final long LAG_MS = 60_000;
    private final AtomicLong skippedNs = new AtomicLong();
    private volatile Thread lagging;

    /**
     * Sets this thread's wall clock back, so that a timer that it starts has expired for all others. In a shutdown, the
     * quorum's leader would wait 5 s for a successor.
     */
    void expireTimersOf(Thread thread) {
      lagging = thread;
    }

    void skip(long ms) {
      skippedNs.addAndGet(ms * 1_000_000);
    }

    public long nanoseconds() {
      return System.nanoTime() + skippedNs.get();
    }

    public long milliseconds() {
      return System.currentTimeMillis() - (Thread.currentThread() == lagging ? LAG_MS : 0);
    }

    public void sleep(long ms) {
      Time.SYSTEM.sleep(ms);
    }

    public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
      synchronized (monitor) {
        while (!condition.get()) {
          long leftMs = deadlineMs - milliseconds();
          if (leftMs <= 0) throw new TimeoutException();
          monitor.wait(leftMs);
        }
      }
    }
  }

  /** Passes each line to the lone node whose thread has written it, or else to the member. */
  private static final class Output extends OutputStream {
    private final ThreadLocal<ByteArrayOutputStream> unfinished = ThreadLocal.withInitial(ByteArrayOutputStream::new);

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
      Node node = CURRENT.get() == null ? member : CURRENT.get();
      if (node == null) return;
      ByteArrayOutputStream line = unfinished.get();
      int end = from + length;
      for (int at = from; at < end; at++) {
        if (bytes[at] != '\n') continue;
        line.write(bytes, from, at - from);
        node.log(line.toString(UTF_8));
        line.reset();
        from = at + 1;
      }
      line.write(bytes, from, end - from);
    }
  }
}
