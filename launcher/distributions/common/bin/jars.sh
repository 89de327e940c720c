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

# changed_jars FILE: prints the paths in lib and bundles whose status has changed since FILE was written. It follows
# symbolic links. A replaced link shows as a change of its directory, unless lib or bundles is itself the link.
changed_jars() {
    if [ -L "$home/lib" ] || [ -L "$home/bundles" ]; then
        find "$home/lib" "$home/bundles" -prune -type l -cnewer "$1" || return
    fi
    find -L "$home/lib" "$home/bundles" -cnewer "$1"
}
