package carousel.config.internal.grammar;

import carousel.config.internal.host.HostSystem;

/** The top level of a file in {@code uidgid.d}, which may contain only {@code uidgid} sections. */
public record UidGidFileTop(ConfigurationKeys keys, HostSystem host) implements SectionHandler {
    static final String SUBSECTION_ERROR = "uidgid: Can't add subsection different than uidgid";

    @Override
    public void item(String key, String value) throws InvalidLineException {
        throw new InvalidLineException("uidgid: Only uid and gid are allowed items");
    }

    @Override
    public SectionHandler child(String path) throws InvalidLineException {
        if (!path.equals("uidgid")) {
            throw new InvalidLineException(SUBSECTION_ERROR);
        }
        return new UidGidSection(keys, host, false);
    }
}
