package carousel.distributor;

/**
 * The names of the packages. Both install the same paths and run the same service, so they conflict. The satellite has
 * a name of its own, so that one repository can offer it next to the package for ring members.
 */
enum PackageName {
    MEMBER("carousel"),
    SATELLITE("carousel-satellite");

    private final String text;

    PackageName(String text) {
        this.text = text;
    }

    /** Returns the name for a distribution. A custom one is always {@link #MEMBER}, so that it upgrades its predecessors. */
    static PackageName of(String distribution, String version) {
        return distribution.equals("satellite") && !PackageLayout.isCustom(distribution, version) ? SATELLITE : MEMBER;
    }

    String text() {
        return text;
    }

    PackageName conflict() {
        return this == MEMBER ? SATELLITE : MEMBER;
    }

    /** Replaces the placeholders for the two names in a file of the packaging. */
    String fillIn(String template) {
        return template.replace("@PACKAGE@", text).replace("@CONFLICT@", conflict().text);
    }

    /** Returns the name of this package's variant of a descriptive file, such as {@code README.satellite}. */
    String variantOf(String file) {
        return this == SATELLITE ? file + ".satellite" : file;
    }
}
