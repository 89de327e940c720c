package carousel.itest.verify.maglev;

import carousel.api.internal.maglev.LookupTable;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks the lookup tables for given backend names and weights. */
final class TableCase implements VectorCase {
    @Override
    public @Nullable String verify(JsonNode one) {
        Map<String, Integer> weights = new TreeMap<>((first, second) -> Arrays.compareUnsigned(
                first.getBytes(StandardCharsets.UTF_8), second.getBytes(StandardCharsets.UTF_8)));
        one.path("backends")
                .forEach(backend -> weights.put(
                        backend.path("name").asText(), backend.path("weight").asInt()));
        LookupTable table = MaglevTable.fill(
                List.copyOf(weights.keySet()),
                weights.values().stream().mapToInt(Integer::intValue).toArray(),
                one.path("size").asInt());
        ByteBuffer bytes = ByteBuffer.allocate(Short.BYTES * table.size());
        for (int slot = 0; slot < table.size(); slot++) {
            bytes.putShort((short) table.backend(slot));
        }
        String digest = HexFormat.of().formatHex(sha256().digest(bytes.array()));
        if (digest.equals(one.path("digest").asText())) {
            return null;
        }
        for (int slot = 0; slot < one.path("first").size(); slot++) {
            int expected = one.path("first").path(slot).asInt();
            if (table.backend(slot) != expected) {
                return "slot " + slot + " has backend " + table.backend(slot) + ", expected " + expected;
            }
        }
        return "the digest is " + digest + ", expected " + one.path("digest").asText();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM supports SHA-256", e);
        }
    }
}
