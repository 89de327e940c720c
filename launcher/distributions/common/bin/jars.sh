# shellcheck shell=sh disable=SC2154 # home
# The jars that belong to this distribution; to be sourced by a POSIX shell that has set home. A newer distribution that was unpacked over
# an older one leaves that one's jars in lib and bundles: the files LIST there say which ones count.

# Sets library to the class path of the programs. Without one of its jars, none of them runs.
find_library() {
    library="$home/lib/*"
    if [ -f "$home/lib/LIST" ]; then
        library=
        while read -r jar; do
            [ -f "$home/lib/$jar" ] || {
                echo "${0##*/}: $home/lib/$jar is missing: unpack the distribution again." >&2
                exit 16
            }
            library=$library:$home/lib/$jar
        done < "$home/lib/LIST"
        library=${library#:}
    fi
}

# find_bundle NAME: sets bundle to its file.
find_bundle() {
    for bundle in "$home/bundles/$1"-[0-9]*.jar; do
        if [ ! -f "$home/bundles/LIST" ] || grep -qxF -- "${bundle##*/}" "$home/bundles/LIST"; then
            return
        fi
    done
}

# find_program NAME: sets bundle to its file, and classes to the class path of a program in it.
find_program() {
    classes=
    for program_part in carousel.api carousel.text gson "$1"; do
        find_bundle "$program_part"
        classes=$bundle${classes:+:$classes}
    done
}

# changed_jars FILE: prints the paths in lib and bundles whose status has changed since FILE was written. It follows
# symbolic links. A replaced link shows as a change of its directory, unless lib or bundles is itself the link.
changed_jars() {
    if [ -L "$home/lib" ] || [ -L "$home/bundles" ]; then
        find "$home/lib" "$home/bundles" -prune -type l -cnewer "$1" || return
    fi
    find -L "$home/lib" "$home/bundles" -cnewer "$1"
}

# Sets tool_options for a JVM that lives for a fraction of a second, and tool_archive to shell.jsa if that may be used.
# The JVM would accept an archive of older jars with the same size and time. If it rejects one, it runs without any.
# shellcheck disable=SC2034 # for the sourcing script
find_tool_archive() {
    # With a full /tmp, the JVM would print a warning about its file of counters.
    tool_options='-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=20 -XX:-UsePerfData -Xmx64m'
    tool_archive=
    if [ -n "${JAVA_TOOL_OPTIONS:-}${JDK_JAVA_OPTIONS:-}${_JAVA_OPTIONS:-}" ]; then
        tool_options="$tool_options $JAVA_GC"
        return
    fi
    tool_options="$tool_options $JAVA_GC -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -Xlog:disable"
    prepared=$home/bundle-cache/home
    if [ -z "${CAROUSEL_SHELL_ARCHIVE:-}" ] && [ -f "$home/shell.jsa" ] && [ -f "$prepared" ] &&
        { read -r place && read -r archived_java; } < "$prepared" && [ "$place $archived_java" = "$home $JAVA_MAJOR" ] &&
        newer=$(find -L "$home/lib" "$JAVA" -cnewer "$home/shell.jsa" 2> /dev/null) && [ -z "$newer" ]; then
        tool_archive=$home/shell.jsa
    fi
}
