import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/** An adapter for H2's MVStore, with a commit and an fsync after each write. */
public class Main {
    private static MVStore db;
    private static MVMap<String, String> map;

    private static void handle(String request, List<String> args, List<String> response) throws Exception {
        switch (request) {
            case "describe" -> response.addAll(List.of("kv", "durable"));
            case "open" -> {
                db = new MVStore.Builder().fileName(args.get(0) + "/db").autoCommitDisabled().open();
                map = db.openMap("t");
            }
            case "close" -> db.close();
            case "put", "batch" -> {
                for (int i = 0; i < args.size(); i += 2) map.put(args.get(i), args.get(i + 1));
                commit();
            }
            case "get" -> Optional.ofNullable(map.get(args.get(0))).ifPresent(response::add);
            case "delete" -> {
                map.remove(args.get(0));
                commit();
            }
            case "keys" -> response.addAll(map.keySet());
            case "maintain" -> db.compact(90, 1 << 20);
            default -> throw new Protocol.Unsupported();
        }
    }

    private static void commit() {
        db.commit();
        db.sync();
    }

    public static void main(String[] unused) throws IOException {
        Protocol.serve(Main::handle);
    }
}
