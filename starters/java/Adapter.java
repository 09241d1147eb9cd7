import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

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
            case "describe" -> response.addAll(List.of("kv", "durable"));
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
            case "vote" -> db.setVote(args.get(0), args.get(1)); // TERM NODE. Must be atomic.
            case "voted" -> response.addAll(db.vote());
            // end only
            case "maintain" -> db.rewrite(); // Compaction, a checkpoint or a flush.
            default -> response.set(0, "unsupported");
        }
        return String.join(" ", response);
    }

    public static void main(String[] unused) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            var words = List.of(line.split(" "));
            try {
                System.out.println(handle(words.get(0), words.subList(1, words.size())));
            } catch (Exception error) {
                System.out.println("error " + error.toString().replace('\n', ' '));
            }
        }
    }
}
