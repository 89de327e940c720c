package carousel.service.sam.internal.singleton.placement;

import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import carousel.service.sam.internal.singleton.token.TokenFile;
import carousel.text.value.ValueReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The section {@code restored} of corosync.conf, which {@code carousel cluster restore} writes. Every machine of the
 * rebuilt cluster gets that file before its first start, so none depends on another's supervisor for this state.
 */
public final class RestoredState {
    public static final RestoredState NONE = new RestoredState(Map.of());

    private static final String PREFIX = "restored.";
    private static final String TIME = PREFIX + "time";
    private static final Pattern MODE = Pattern.compile("restored\\.(disabled|frozen)_[0-9]+");

    private final Map<String, String> keys;

    private RestoredState(Map<String, String> keys) {
        this.keys = keys;
    }

    /** Takes the section from all keys of the file, without validating it. */
    public static RestoredState of(SortedMap<String, String> all) {
        return new RestoredState(all.subMap(PREFIX, PREFIX + Character.MAX_VALUE));
    }

    public boolean isPresent() {
        return !keys.isEmpty();
    }

    /** Returns a message for each invalid key. */
    public List<String> errors() {
        List<String> errors = new ArrayList<>();
        if (isPresent() && !keys.getOrDefault(TIME, "").matches("[0-9]{1,13}")) {
            errors.add(ValueReader.message(TIME, keys.getOrDefault(TIME, ""), "the milliseconds since 1970"));
        }
        keys.forEach((key, value) -> {
            if (!key.equals(TIME) && !(MODE.matcher(key).matches() && ApplicationKeys.isName(value))) {
                errors.add(ValueReader.message(key, value, "a key disabled_N or frozen_N with a singleton's name"));
            }
        });
        return errors;
    }

    /** Copies the state into the supervisor's files, unless that has been done. Blocks on the disk. */
    public void copyTo(TokenFile tokenFile, MaintenanceFile maintenanceFile) throws IOException {
        if (!errors().isEmpty()) {
            throw new IOException(String.join("; ", errors()));
        }
        String time = keys.get(TIME);
        long token = time == null ? 0 : FencingTokens.afterRestoreAt(Long.parseLong(time));
        if (token <= tokenFile.read()) {
            return;
        }
        // All nodes use the same revision, so one that joins late does not undo an "enable".
        MaintenanceModes modes = maintenanceFile.read();
        for (Map.Entry<String, String> key : keys.entrySet()) {
            Matcher mode = MODE.matcher(key.getKey());
            if (mode.matches()) {
                Kind kind = mode.group(1).equals("frozen") ? Kind.FROZEN : Kind.DISABLED;
                modes = modes.merge(MaintenanceModes.of(new Mode(kind, key.getValue()), new Setting(1, token)));
            }
        }
        maintenanceFile.writeNow(modes);
        tokenFile.writeNow(token); // last, because it marks the copy as complete
    }
}
