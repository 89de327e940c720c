package carousel.text;

/** The mistakes that a setting can have. No message quotes any part of a value, because a value may be a secret. */
enum SettingsMistake {
    UNDEFINED_REFERENCE(
            true,
            "has a ${...} that is undefined or refers to itself, and is used as written;"
                    + " define the property, or write \\$ for a dollar sign"),
    // This is only a warning, because "carousel check" may see other environment variables than the node does.
    UNSET_VARIABLE(
            false,
            "has a ${env:...} whose variable is not set, and is read as empty;"
                    + " set the variable, or give a default with ${env:NAME:-DEFAULT}"),
    TOO_LONG(true, "expands to more than " + ValueExpansion.MAX_VALUE_CHARS + " characters, and is used as written"),
    FINAL_BACKSLASH(
            false,
            "ends with a backslash, but there is no next line to continue on, so the backslash stays in the value;"
                    + " write \\\\ for a backslash"),
    NEEDLESS_ESCAPE(
            false, "has a backslash before punctuation, so the backslash is dropped; write \\\\ for a backslash"),
    UNKNOWN_ESCAPE(
            false,
            "has a backslash that starts no known escape sequence, so the backslash stays in the value; write \\\\ for a backslash"),
    CONTROL_ESCAPE(
            false,
            "has an escape sequence, such as \\t, that is read as a control character;"
                    + " write \\\\ for a backslash, or put the value in double quotes if you mean the escape"),
    SWALLOWED_SETTING(
            false,
            "ends with a backslash, so the setting on the next line becomes part of it;"
                    + " if the backslash belongs to the value, write \\\\; if you mean to continue the value,"
                    + " indent the next line to silence this warning"),
    TRAILING_COMMENT(
            false,
            "includes a # and the text after it;"
                    + " put a comment on a line of its own, or put the whole value in double quotes"),
    OTHER_QUOTES(false, "includes the quotes around it; only straight double quotes (\") are removed"),
    REPEATED_KEY(false, "overrides the value that an earlier line gives the same key; remove one of the two lines");

    private final boolean isError;
    private final String text;

    SettingsMistake(boolean isError, String text) {
        this.isError = isError;
        this.text = text;
    }

    boolean isError() {
        return isError;
    }

    /** Returns the part of the message that follows "the value of KEY". */
    String text() {
        return text;
    }
}
