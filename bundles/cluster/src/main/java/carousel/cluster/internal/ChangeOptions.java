package carousel.cluster.internal;

/** The options {@code --dry-run}, {@code --force} and {@code --overwrite}. */
record ChangeOptions(boolean isDryRun, boolean isForced, boolean overwrites) {
    static final ChangeOptions NONE = new ChangeOptions(false, false, false);
}
