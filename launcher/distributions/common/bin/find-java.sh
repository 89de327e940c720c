# shellcheck shell=sh
# Finds a Java; to be sourced by a POSIX shell. Sets JAVA to the program and JAVA_MAJOR to its version.
#   find_java java    any Java that can run programs
#   find_java javac   one that can also compile
# Looks at JAVA_HOME, at PATH and at the usual folders, and takes the first that is new enough.
MINIMUM_JAVA=25

# The file "release" of an installation says it too, without the tenth of a second that a virtual machine takes to start.
java_major() {
    release=${1%/bin/java}/release
    if [ -r "$release" ]; then
        while IFS='"' read -r key value _; do
            if [ "$key" = JAVA_VERSION= ]; then
                value=${value#1.}
                echo "${value%%[!0-9]*}"
                return
            fi
        done < "$release"
    fi
    "$1" -XshowSettings:properties -version 2>&1 | sed -n 's/.*java\.specification\.version = \([0-9]*\).*/\1/p'
}

# The system's default comes before the rest, whose order is the alphabet's.
java_candidates() {
    if [ -n "${JAVA_HOME:-}" ]; then
        echo "$JAVA_HOME/bin"
    fi
    if command -v java > /dev/null 2>&1; then
        candidate=$(readlink -f -- "$(command -v java)")
        echo "${candidate%/*}"
    fi
    for candidate in /usr/lib/jvm/default-java/bin /usr/lib/jvm/*/bin /usr/java/*/bin /opt/java/bin /opt/*/bin; do
        echo "$candidate"
    done
}

find_java() {
    JAVA=
    JAVA_MAJOR=
    old_ifs=$IFS
    IFS='
'
    for folder in $(java_candidates); do
        if [ -x "$folder/java" ] && [ -x "$folder/$1" ]; then
            major=$(java_major "$folder/java")
            if [ "${major:-0}" -ge "$MINIMUM_JAVA" ] 2> /dev/null; then
                JAVA=$folder/java
                # shellcheck disable=SC2034 # for the sourcing script
                JAVA_MAJOR=$major
                break
            fi
        fi
    done
    IFS=$old_ifs
    [ -n "$JAVA" ]
}

# export_for_java NAME VALUE: sets a variable that is meant for the JVM only. CAROUSEL_CHANGED_ENV lists these variables
# and CAROUSEL_ORIGINAL_NAME keeps an old value, so that the node can restore them for the applications that it starts.
export_for_java() {
    case " ${CAROUSEL_CHANGED_ENV:-} " in
        *" $1 "*) ;;
        *)
            eval "[ -z \"\${$1+set}\" ] || export CAROUSEL_ORIGINAL_$1=\"\$$1\""
            export CAROUSEL_CHANGED_ENV="${CAROUSEL_CHANGED_ENV:+$CAROUSEL_CHANGED_ENV }$1"
            ;;
    esac
    export "$1=$2"
}

# The JVM takes the encoding of file names, arguments and environments from the locale. It uses ASCII if there is no
# locale, or if the locale of any category is not installed. Then "locale" prints a warning, which contains a space.
use_utf8_locale() {
    case $(locale charmap 2>&1) in
        '' | *' '* | ANSI_X3.4-1968 | *ASCII) ;;
        *) return ;;
    esac
    utf8=C.UTF-8
    if [ "$( (LC_ALL=$utf8 locale charmap) 2> /dev/null)" != UTF-8 ]; then
        utf8=$(locale -a 2> /dev/null | grep -i 'utf-*8$' | head -n 1)
    fi
    export_for_java LC_ALL "${utf8:-C.UTF-8}"
}

# selects_collector OPTIONS: whether these options, or those that the JVM reads from the environment, select a garbage
# collector. The JVM does not start with two.
selects_collector() {
    for collector in Serial Parallel G1 Z Shenandoah Epsilon; do
        case "$1 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
            *"-XX:+Use${collector}GC"*) return 0 ;;
        esac
    done
    return 1
}

# sets_max_heap OPTIONS: whether these options set the maximum size of the heap.
sets_max_heap() {
    case $1 in
        *-Xmx* | *-XX:MaxHeapSize=*) return 0 ;;
    esac
    return 1
}

# ignore_heap_options NAME...: removes the heap sizes from these variables, for the JVM only. They are meant for other
# programs, and the JVM does not start if they contradict the sizes on its command line.
ignore_heap_options() {
    heap_option='-Xm[nsx]|-XX:((Initial|Min|Max|SoftMax)HeapSize|(Max)?NewSize|OldSize)='
    for variable in "$@"; do
        eval "global_options=\${$variable:-}"
        case $global_options in
            *-Xm[nsx]* | *HeapSize=* | *NewSize=* | *OldSize=*)
                global_options=$(printf '%s\n' "$global_options" | sed -E -e ':next' \
                    -e "s/(^|[[:space:]])[\"']?($heap_option)[0-9]+[kKmMgGtT]?[\"']?([[:space:]]|\$)/ /" -e 't next')
                export_for_java "$variable" "$global_options"
                case $global_options in
                    *[![:space:]]*) ;;
                    *) unset "$variable" ;;
                esac
                ;;
        esac
    done
}

# drop_agents_from NAME...: removes the options from these variables with which a second JVM would compete with a running
# node for its ports, log files or memory. An agent whose file is missing stays, so that the JVM reports it.
drop_agents_from() {
    for variable in "$@"; do
        eval "all_options=\${$variable:-}"
        kept_options=
        has_dropped=
        set -f
        for option in $all_options; do
            agent=${option#*:}
            case $option in
                -javaagent:* | -agentpath:*) [ ! -e "${agent%%=*}" ] || option= ;;
                -agentlib:* | -Xrun* | -Dcom.sun.management.* | -Xlog* | -XX:StartFlightRecording* | -XX:+AlwaysPreTouch) option= ;;
            esac
            [ -n "$option" ] || has_dropped=yes
            kept_options="$kept_options $option"
        done
        set +f
        [ -z "$has_dropped" ] || eval "$variable=\$kept_options"
    done
}

# Ends the script named in $1 when there is no Java. Otherwise prepares the locale, and sets JAVA_GC to the option that
# gives a short-lived tool the small collector, unless the environment has selected one. A tool also ignores the heap
# sizes in the environment.
require_java() {
    if ! find_java java; then
        echo "$1: no Java $MINIMUM_JAVA or newer was found; install one (Debian 13: apt-get install openjdk-25-jre-headless) or set JAVA_HOME." >&2
        exit 127
    fi
    use_utf8_locale
    [ "$1" = carousel-node ] || ignore_heap_options JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    JAVA_GC=-XX:+UseSerialGC
    # shellcheck disable=SC2034 # for the sourcing script
    if selects_collector ''; then
        JAVA_GC=-Dcarousel.collector=environment
    fi
}
