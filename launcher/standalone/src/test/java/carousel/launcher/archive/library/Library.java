package carousel.launcher.archive.library;

/** A class that a test bundle exports. */
public class Library {}
