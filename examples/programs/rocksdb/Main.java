import java.io.IOException;
import java.util.List;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteOptions;

/** An adapter for RocksDB, with synchronous writes and otherwise its default options. */
public class Main {
    private static Options options;
    private static WriteOptions synchronous;
    private static RocksDB db;

    private static void handle(String request, List<String> args, List<String> response) throws Exception {
        switch (request) {
            case "describe" -> response.addAll(List.of("kv", "durable"));
            case "open" -> db = RocksDB.open(options, args.get(0));
            case "close" -> db.closeE();
            case "put" -> db.put(synchronous, args.get(0).getBytes(), args.get(1).getBytes());
            case "get" -> {
                byte[] value = db.get(args.get(0).getBytes());
                if (value != null) response.add(new String(value));
            }
            case "delete" -> db.delete(synchronous, args.get(0).getBytes());
            case "maintain" -> {
                try (var flush = new FlushOptions()) {
                    db.flush(flush);
                }
            }
            default -> throw new Protocol.Unsupported();
        }
    }

    public static void main(String[] unused) throws IOException {
        RocksDB.loadLibrary();
        options = new Options().setCreateIfMissing(true);
        synchronous = new WriteOptions().setSync(true);
        Protocol.serve(Main::handle);
    }
}
