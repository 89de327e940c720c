package carousel.itests.platform;

/** A mistake in a version of an {@link EchoBundle}. */
public enum ServiceFault {
    NONE(""),
    THROWS_IN_ACTIVATE("no database"),
    THROWS_IN_ATTACH("no table"),
    LACKS_CLASS_IN_ATTACH("NoClassDefFoundError|ClassNotFoundException"),
    LACKS_COMPONENT_CLASS("ClassNotFoundException"),
    LACKS_DESCRIPTOR("descriptor"),
    LACKS_COMPONENT_HEADER("no attached service"),
    UNSATISFIED_REFERENCE("waits for .*Flushable"),
    REQUIRES_SETTINGS("waits for .*(setting|configuration)"),
    ID_THROWS("no id"),
    ID_OUT_OF_RANGE("id is 64"),
    ID_OF_ANOTHER_SERVICE("id 2, which the service cpg uses"),
    HANGS_IN_ACTIVATE("did not start within 10 s"),
    HANGS_IN_DEACTIVATE("");

    /** A pattern for the reason with which a node rejects the update; empty if it accepts it. */
    public final String rejection;

    ServiceFault(String rejection) {
        this.rejection = rejection;
    }
}
