package carousel.itest.verify.maglev;

import carousel.api.internal.maglev.DataPlane;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A file of vectors ({@code "format": "maglev-vector-1"}). */
public final class MaglevVectors {
    private static final String FORMAT = "maglev-vector-1";

    private final JsonNode root;

    private MaglevVectors(JsonNode root) {
        this.root = root;
    }

    /**
     * Reads a file.
     *
     * @return null when it is JSON of another kind
     * @throws IOException when it is no JSON, with the place
     */
    public static @Nullable MaglevVectors read(Path file) throws IOException {
        try {
            JsonNode root = new ObjectMapper().readTree(file.toFile());
            return FORMAT.equals(root.path("format").asText()) ? new MaglevVectors(root) : null;
        } catch (JsonProcessingException e) {
            throw new IOException("line " + e.getLocation().getLineNr() + ": " + e.getOriginalMessage(), e);
        }
    }

    /** How many cases there are. */
    public int count() {
        return root.path("cases").size();
    }

    /**
     * Tries all cases.
     *
     * @param planes a new data plane each time
     * @return a line for each case that fails
     * @throws IOException when the file has no such cases, or the plane refuses their configuration
     */
    public List<String> verify(Supplier<DataPlane> planes) throws IOException {
        VectorCase check = switch (root.path("kind").asText()) {
            case "flow" -> new FlowCase(root.path("key").asText(), planes);
            case "table" -> new TableCase();
            case "packet" -> new PacketCase(root.path("config"), planes.get());
            default ->
                throw new IOException(
                        "the kind is \"" + root.path("kind").asText() + "\", expected flow, table or packet");
        };
        List<String> wrong = new ArrayList<>();
        int number = 0;
        for (JsonNode one : root.path("cases")) {
            String difference;
            try {
                difference = check.verify(one);
            } catch (IllegalArgumentException e) {
                throw new IOException("case " + number + " cannot be used: " + e.getMessage(), e);
            }
            if (difference != null) {
                wrong.add("case " + number
                        + (one.has("name") ? " (" + one.path("name").asText() + ")" : "") + ": " + difference);
            }
            number++;
        }
        return wrong;
    }
}
