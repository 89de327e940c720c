package carousel.service.sam.internal.singleton;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What an instance of a singleton occupies on a node, apart from its processes.
 *
 * @param units its systemd units, which no singleton of another name may use at the same time
 * @param resetMillis the time after the end of its lease in which the watchdog resets the node, unless the node has
 *     released everything. It is 0 if killing the processes is enough, or if the node has no watchdog
 */
public record Resources(List<String> units, long resetMillis) {
    private static final long MAX_RESET_MILLIS = TimeUnit.DAYS.toMillis(1);

    static void write(Map<String, Resources> all, Encoder out) {
        out.putShort(all.size());
        all.forEach((name, resources) -> {
            out.putUtf(name).putLong(resources.resetMillis).putShort(resources.units.size());
            resources.units.forEach(out::putUtf);
        });
    }

    static Map<String, Resources> read(Decoder in) throws IOException {
        Map<String, Resources> all = new HashMap<>();
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            String name = in.getUtf();
            long resetMillis = in.getLong();
            if (resetMillis < 0 || resetMillis > MAX_RESET_MILLIS) {
                throw new IOException(
                        "it has the watchdog time " + resetMillis + " ms, expected 0 to " + MAX_RESET_MILLIS);
            }
            List<String> units = new ArrayList<>();
            for (int count = in.getUnsignedShort(); count > 0; count--) {
                units.add(in.getUtf());
            }
            all.put(name, new Resources(units, resetMillis));
        }
        return all;
    }
}
