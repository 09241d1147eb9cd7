// A chronik adapter for H2's MVStore.
import java.io.*;
import java.util.*;
import org.h2.mvstore.*;

public class H2Adapter {
    private static MVStore db;
    private static MVMap<String, String> map;

    private static void commit() {
        db.commit();
        db.sync();
    }

    private static String handle(String request, List<String> args) throws Exception {
        var response = new ArrayList<>(List.of("ok"));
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
