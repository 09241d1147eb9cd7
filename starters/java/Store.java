import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
// only kv queue
import java.util.Optional;
// end only

/** A stand-in for your library. It keeps a list of words in memory, and in one file that each write replaces atomically. */
class Store {
    private final Path directory;
    private List<String> stored;

    Store(Path directory) throws IOException {
        this.directory = directory;
        // The last process may have died between a rename and its sync.
        sync(directory);
        var file = directory.resolve("data");
        stored = Files.notExists(file) ? List.of() : Files.readAllLines(file);
    }

    /** No file stays open between calls. */
    void close() {}

    synchronized void rewrite() throws IOException {
        save(words());
    }

    // only kv
    Optional<String> get(String key) throws IOException {
        var words = words();
        int at = find(words, key);
        return at < 0 ? Optional.empty() : Optional.of(words.get(at + 1));
    }

    List<String> keys() throws IOException {
        var words = words();
        var keys = new ArrayList<String>();
        for (int i = 0; i < words.size(); i += 2) keys.add(words.get(i));
        return keys;
    }

    synchronized void put(List<String> keysAndValues) throws IOException {
        var words = words();
        for (int i = 0; i < keysAndValues.size(); i += 2) {
            remove(words, keysAndValues.get(i));
            words.addAll(keysAndValues.subList(i, i + 2));
        }
        save(words);
    }

    synchronized void delete(String key) throws IOException {
        var words = words();
        remove(words, key);
        save(words);
    }

    private static int find(List<String> words, String key) {
        for (int i = 0; i < words.size(); i += 2) if (words.get(i).equals(key)) return i;
        return -1;
    }

    private static void remove(List<String> words, String key) {
        int at = find(words, key);
        if (at >= 0) words.subList(at, at + 2).clear();
    }

    // only log
    long firstIndex() throws IOException {
        return Long.parseLong(logWords().get(2));
    }

    List<String> values() throws IOException {
        var words = logWords();
        return words.subList(3, words.size());
    }

    synchronized void append(long index, List<String> values) throws IOException {
        var words = logWords();
        if (position(index) != words.size()) throw new IOException("the index does not follow the last entry");
        words.addAll(values);
        save(words);
    }

    synchronized void truncate(long index) throws IOException {
        save(logWords().subList(0, position(index)));
    }

    synchronized void compact(long index) throws IOException {
        if (index <= firstIndex()) return;
        var words = logWords();
        words.subList(3, position(index)).clear();
        words.set(2, Long.toString(index));
        save(words);
    }

    synchronized void installSnapshot(long index) throws IOException {
        var words = logWords().subList(0, 3);
        words.set(2, Long.toString(index + 1));
        save(words);
    }

    List<String> vote() throws IOException {
        return logWords().subList(0, 2);
    }

    synchronized void setVote(String term, String node) throws IOException {
        var words = logWords();
        words.set(0, term);
        words.set(1, node);
        save(words);
    }

    /** The term, the node and the first index, then the values. */
    private List<String> logWords() throws IOException {
        var words = words();
        if (words.isEmpty()) words.addAll(List.of("0", "0", "1"));
        return words;
    }

    private int position(long index) throws IOException {
        return 3 + Math.toIntExact(index - firstIndex());
    }

    // only queue
    synchronized void push(String value) throws IOException {
        var values = words();
        values.add(value);
        save(values);
    }

    synchronized Optional<String> pop() throws IOException {
        var values = words();
        if (values.isEmpty()) return Optional.empty();
        save(values.subList(1, values.size()));
        return Optional.of(values.get(0));
    }

    // end only
    /** Returns a copy, which takes effect once it is saved. */
    private List<String> words() {
        return new ArrayList<>(stored);
    }

    private void save(List<String> words) throws IOException {
        var temporary = Files.write(directory.resolve("data.tmp"), words);
        sync(temporary);
        Files.move(temporary, directory.resolve("data"), StandardCopyOption.ATOMIC_MOVE);
        stored = words;
        sync(directory);
    }

    private static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
