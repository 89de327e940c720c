# shellcheck shell=bash
# Tab completion for "carousel" in bash. The packages install it; otherwise source this file from ~/.bashrc.
# The candidates come from the help texts in this distribution's bundles, and from the running node.

_carousel_home=$(CDPATH='' cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.." && pwd)

# Prints "files" or "words", and then the candidates for the last word of the line in $1. It runs in a subshell, so that
# the sourced scripts do not change the user's shell.
_carousel_candidates() (
    home=$_carousel_home
    library=
    # shellcheck source=/dev/null
    . "$home/bin/find-java.sh"
    # shellcheck source=/dev/null
    . "$home/bin/jars.sh"
    require_java carousel
    find_library
    # A node that hangs must not block the terminal.
    timeout "${CAROUSEL_COMPLETION_TIMEOUT:-5}" "$JAVA" -XX:TieredStopAtLevel=1 "$JAVA_GC" -XX:-UsePerfData -Xmx64m \
        -cp "$library" carousel.launcher.shell.BashCompletion "$home" "$1"
)

_carousel() {
    local line=${COMP_LINE:0:COMP_POINT} kind='' candidate
    local word=${line##*[[:space:]]}
    # Bash replaces only the part of the word after a colon or an equals sign, which is $2.
    local kept=${word%"$2"}
    COMPREPLY=()
    {
        read -r kind || return 0
        while IFS= read -r candidate; do
            # Other users choose the names of process groups, so a candidate must not become shell syntax.
            [[ $candidate =~ ^[[:alnum:]_.,:/=@+-]*$ ]] || printf -v candidate %q "$candidate"
            COMPREPLY+=("${candidate#"$kept"}")
        done
    } < <(_carousel_candidates "$line" 2> /dev/null < /dev/null)
    if [[ $kind == files ]]; then
        compopt -o default
    elif [[ ${#COMPREPLY[@]} -eq 1 && ${COMPREPLY[0]} == *[./] ]]; then
        compopt -o nospace
    fi
}

complete -F _carousel carousel
