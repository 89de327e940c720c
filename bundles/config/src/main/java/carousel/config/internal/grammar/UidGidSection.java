package carousel.config.internal.grammar;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.config.internal.host.HostSystem;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Parses {@code uidgid}, which lists additional users and groups that may connect to the node (config reference 4.8).
 */
record UidGidSection(ConfigurationKeys keys, HostSystem host, boolean allowsSubsections) implements SectionHandler {
    @Override
    public void item(String key, String value) throws InvalidLineException {
        long id = switch (key) {
            case "uid" -> id(value, host::userId).orElseThrow(() -> unknown(value, "user", "/etc/passwd"));
            case "gid" -> id(value, host::groupId).orElseThrow(() -> unknown(value, "group", "/etc/group"));
            default -> throw new InvalidLineException("uidgid: Only uid and gid are allowed items");
        };
        keys.putNumber("uidgid.config." + key + "." + id, new CmapValue.IntegerValue(CmapType.UINT8, 1));
    }

    @Override
    public SectionHandler child(String childPath) throws InvalidLineException {
        if (!allowsSubsections) {
            throw new InvalidLineException(UidGidFileTop.SUBSECTION_ERROR);
        }
        return this;
    }

    /** Parses a numeric id or looks up a name. The maximum id means "none" in system calls, so it counts as a name. */
    private static OptionalLong id(String text, Function<String, OptionalLong> byName) {
        try {
            long value = NumberType.U32.parse("", text).number();
            return value == 0xffff_ffffL ? byName.apply(text) : OptionalLong.of(value);
        } catch (InvalidLineException e) {
            return byName.apply(text);
        }
    }

    private static InvalidLineException unknown(String name, String kind, String database) {
        return new InvalidLineException(
                "The '" + name + "' " + kind + " is not found in " + database + ", please read the documentation.");
    }
}
