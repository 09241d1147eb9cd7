import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;

/** Reads chronik's requests and prints the responses, for the adapters in Java. */
final class Protocol {
    /** A handler throws this for an optional request that its library lacks. */
    static final class Unsupported extends Exception {}

    interface Handler {
        /** Carries out one request, and adds the words that follow "ok" to the response. */
        void handle(String request, List<String> args, List<String> response) throws Exception;
    }

    static void serve(Handler handler) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            var words = List.of(line.split(" "));
            var response = new ArrayList<>(List.of("ok"));
            try {
                handler.handle(words.get(0), words.subList(1, words.size()), response);
                System.out.println(String.join(" ", response));
            } catch (Unsupported unsupported) {
                System.out.println("unsupported");
            } catch (Exception error) {
                System.out.println("error " + error.toString().replace('\n', ' '));
            }
        }
    }
}
