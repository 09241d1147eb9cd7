import java.io.FileOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;

public class Calls {
  static Path make() throws Exception {
    return Files.createDirectory(Path.of("nio"));
  }

  public static void main(String[] words) throws Exception {
    var pool = Executors.newSingleThreadExecutor();
    pool.submit(() -> make()).get();
    pool.shutdown();
    new FileOutputStream("io").close();
    ManagementFactory.getPlatformMXBean(com.sun.management.HotSpotDiagnosticMXBean.class).dumpHeap("heap.hprof", true);
  }
}
