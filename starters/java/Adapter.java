import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/**
 * An adapter for `chronik crash`: it reads one request per line, and prints one response for each.
 * Replace Store and the calls of db with your library, then delete Store.java. Log to standard error only.
 */
public class Adapter {
    private static Store db;

    private static String handle(String request, List<String> args) throws Exception {
        var response = new ArrayList<>(List.of("ok"));
        switch (request) {
            // If writes are durable only after a sync, answer "buffered" and add the request "sync".
            // If only one thread may use the library, remove "concurrent".
            case "describe" -> response.addAll(List.of("kv", "durable", "concurrent"));
            // Turn on synced writes. Lower segments to about 64 KiB, and memtables or checkpoints to 1 MiB.
            case "open" -> db = new Store(Path.of(args.get(0)));
            case "close" -> db.close();
            // only kv
            case "put" -> db.put(List.of(args.get(0), args.get(1)));
            case "get" -> db.get(args.get(0)).ifPresent(response::add);
            // only log
            case "append" -> db.append(Long.parseLong(args.get(0)), args.subList(1, args.size()));
            case "read" -> {
                var values = db.values();
                if (!values.isEmpty()) response.add(Long.toString(db.firstIndex()));
                response.addAll(values);
            }
            // only queue
            case "push" -> db.push(args.get(0));
            case "pop" -> db.pop().ifPresent(response::add);
            // end only

            // The rest is optional: remove what your library lacks.
            // only kv
            case "delete" -> db.delete(args.get(0)); // An absent key is not an error.
            case "batch" -> db.put(args); // KEY VALUE KEY VALUE... Must be atomic.
            case "keys" -> response.addAll(db.keys());
            // only log
            case "truncate" -> {
                long index = Long.parseLong(args.get(0));
                db.truncate(index); // Removes the entries from the index on.
                db.append(index, List.of(args.get(1)));
            }
            case "compact" -> db.compact(Long.parseLong(args.get(0))); // The entries before the index may go.
            // Discards all entries. The next one follows the index.
            case "snapshot" -> db.installSnapshot(Long.parseLong(args.get(0)));
            case "vote" -> db.setVote(args.get(0), args.get(1)); // TERM NODE. Must be atomic.
            case "voted" -> response.addAll(db.vote());
            // end only
            case "maintain" -> db.rewrite(); // Compaction, a checkpoint or a flush.
            default -> response.set(0, "unsupported");
        }
        return String.join(" ", response);
    }

    private static String respond(List<String> words) {
        try {
            return handle(words.get(0), words.subList(1, words.size()));
        } catch (Exception error) {
            return "error " + error.toString().replace('\n', ' ');
        }
    }

    /** Writes overlap, so each gets a thread. The responses keep the order of the requests. */
    public static void main(String[] unused) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        var writers = Executors.newCachedThreadPool();
        // only log
        var appender = Executors.newSingleThreadExecutor(); // Appends must reach the library in their order.
        // end only
        var printed = CompletableFuture.completedFuture(true);
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            var words = List.of(line.split(" "));
            var earlier = printed;
            var done = printed = new CompletableFuture<>();
            Runnable serve = () -> {
                var response = respond(words);
                earlier.join();
                System.out.println(response);
                done.complete(true);
            };
            switch (words.get(0)) {
                case "open", "close", "get", "keys", "read", "voted" -> serve.run();
                // only log
                case "append" -> appender.execute(serve);
                // end only
                default -> writers.execute(serve);
            }
        }
        printed.join();
        System.exit(0);
    }
}
