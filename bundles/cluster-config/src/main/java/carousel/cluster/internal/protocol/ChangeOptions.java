package carousel.cluster.internal.protocol;

/** The options {@code --dry-run}, {@code --force} and {@code --overwrite}. */
public record ChangeOptions(boolean isDryRun, boolean isForced, boolean overwrites) {
    public static final ChangeOptions NONE = new ChangeOptions(false, false, false);
}
