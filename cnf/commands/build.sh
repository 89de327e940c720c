# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# Builds what a command needs: modules and distributions. Part of ./carousel.

MINIMUM_MAVEN=3.10

# Everything that a build reads.
SOURCES='pom.xml .mvn CHANGELOG.md LICENSE bundles cnf compression-providers crypto-providers docs itests launcher samples services transports'

# Whether the first version is at least the second.
at_least() {
    [ "$(printf '%s\n%s\n' "$2" "$1" | sort -t . -k 1,1n -k 2,2n -k 3,3n | head -n 1)" = "$2" ]
}

find_tools() {
    find_java javac || fail 127 "no JDK $MINIMUM_JAVA or newer was found; install one (Debian 13: apt-get install openjdk-25-jdk-headless) or set JAVA_HOME."
    JAVA_HOME=$(dirname -- "$(dirname -- "$JAVA")")
    export JAVA_HOME
    for maven in "${MAVEN_HOME:-/nonexistent}/bin/mvn" "$(command -v mvn || true)" /usr/share/maven/bin/mvn \
        /opt/*/bin/mvn /usr/local/*/bin/mvn; do
        if [ -x "$maven" ]; then
            version=$("$maven" -version 2> /dev/null | sed -n 's/.*Apache Maven \([0-9.]*\).*/\1/p')
            if at_least "${version:-0}" "$MINIMUM_MAVEN"; then
                return
            fi
        fi
    done
    fail 127 "no Maven $MINIMUM_MAVEN or newer was found; install it from the Apache Maven project, or set MAVEN_HOME."
}

# One build at a time: two would write the same files. The lock ends with unlock_build or with this script.
lock_build() {
    mkdir -p "$instances"
    exec 9> "$instances/build.lock"
    if command -v flock > /dev/null 2>&1; then
        flock 9
    fi
}

unlock_build() {
    exec 9>&-
}

# Runs Maven with its output in a file, shows the modules as they go by, and on failure what Maven says of it.
run_maven() {
    find_tools
    select_reactor
    log=$instances/build.log
    result=$instances/build.status
    {
        status=0
        MAVEN=$maven "$root/cnf/maven" -B --color=never -f "$reactor_pom" "$@" 2>&1 9>&- || status=$?
        echo "$status" > "$result"
    } | tee "$log" | while IFS= read -r line; do
        case $line in
            "[INFO] Out of date: "*) progress "building ${line#*: }" ;;
            *"Tests run: 0, Failures: 0, Errors: 0, Skipped: 0") ;;
            *"Tests run: "*)
                if [ "$command" = test ]; then
                    progress_end
                    echo "${line#"[INFO] "}"
                fi
                ;;
        esac
    done
    progress_end
    status=$(cat "$result")
    rm -f "$result"
    if [ "$status" -ne 0 ]; then
        explain_resolution
        # The message of a failed test can have many lines, such as the logs of its nodes.
        failures='/^\[ERROR\] \(Failures\|Errors\): *$/,/^\[ERROR\] Tests run: /'
        sed -n "${failures}p" "$log" | head -n 500 >&2
        # The first error lines say what; behind "[Help 1]" Maven explains itself.
        sed -n -e "${failures}d" -e '/\[Help 1\] http/q' -e '/^\[ERROR\] To see the full stack trace/q' -e '/^\[ERROR\] *$/d' -e '/^\[ERROR\]/p' -e '/^\[WARNING\] .*\.java:\[/p' "$log" | head -n 40 >&2
        fail 1 "the build failed; Maven's full output is in $log"
    fi
}

# When the resolver gave up, says in plain words what no bundle offers; bnd's own words stay in the log.
explain_resolution() {
    grep -q -e 'bnd-resolver-maven-plugin' "$log" && [ -n "${distribution_name:-}" ] || return 0
    index=$root/launcher/repository/target/index.xml
    [ -f "$index" ] || return 0
    failed=$log
    # in a shell of its own: where this fails, what Maven said is still to be told
    (
        log=$instances/explain.log
        MAVEN=$maven "$root/cnf/maven" -B -q -f "$reactor_pom" package -Dmaven.test.skip=true -pl launcher/distributor -am > "$log" 2>&1
    ) || return 0
    status=0
    find_java java
    "$JAVA" -Dslf4j.internal.verbosity=ERROR -cp "$root/launcher/distributor/target/classes:$(cat "$root/launcher/distributor/target/class-path")" \
        carousel.distributor.ExplainCommand "$distributions/$distribution_name/node.bndrun" "$index" || status=$?
    [ "$status" -eq 0 ] ||
        fail 1 "the distribution $distribution_name cannot be resolved; edit $distributions/$distribution_name/node.bndrun (Maven's full output is in $failed)"
}

# Prints a checksum that changes when a source is written, renamed or deleted, whatever its modification time says.
state_of_sources() {
    # shellcheck disable=SC2086 # one path per word
    (cd "$root" && pwd && find $SOURCES \( -name target -o -name generated -o -name __pycache__ \) -prune -o ! -type d -printf '%p %s %C@\n') | cksum
}

# is_stale MODULE: whether any source has changed since the module was built. This only saves the start of Maven, in
# which cnf/incremental decides what must be built.
is_stale() {
    [ ! -f "$root/$1/target/built" ] || [ "$(cat "$root/$1/target/built")" != "$(state_of_sources)" ]
}

# build_module MODULE: packages the module, and what it needs, if it is stale.
build_module() {
    lock_build
    if is_stale "$1"; then
        [ -d "$root/bundles/api/target" ] ||
            echo "building Carousel; the first build takes a few minutes and downloads up to 150 MB, later builds take seconds" >&2
        sources_before=$(state_of_sources)
        run_maven package -Dmaven.test.skip=true -pl "$1" -am
        echo "$sources_before" > "$root/$1/target/built"
    fi
    unlock_build
}

# run_tool MODULE MAIN-CLASS ARGUMENT...: runs a program of a module that writes its class path when it is packaged.
run_tool() {
    module=$1
    main=$2
    shift 2
    build_module "$module"
    find_java java
    exec "$JAVA" -cp "$root/$module/target/classes:$(cat "$root/$module/target/class-path")" "$main" "$@"
}

# Sets distribution to one that is built already and as new as its sources, or else to the smallest, built now: for programs that all have.
use_any_distribution() {
    for distribution_name in standard full minimal; do
        distribution=$distributions/$distribution_name/target/node
        if ! is_stale "launcher/distributions/$distribution_name"; then
            return
        fi
    done
    build_distribution minimal
}

# Sets distribution to the folder of the named distribution, built from the sources as they are now.
build_distribution() {
    [ -f "$distributions/$1/node.bndrun" ] || fail 2 "unknown distribution \"$1\"; available: $(names_of_distributions)"
    distribution_name=$1
    distribution=$distributions/$1/target/node
    built=$distributions/$1/target/built
    record=$distributions/$1/target/build-record
    is_of_this_commit "$distribution" || rm -f "$built" "$record"
    # A custom distribution may include any file.
    if custom_distributions | grep -q -x -F "$1" && is_stale "launcher/distributions/$1"; then
        rm -f "$record"
        ! keeps_no_list "$1" || drop_list "$distributions/$1/node.bndrun"
    fi
    build_module "launcher/distributions/$1"
    if keeps_no_list "$1"; then
        state_of_sources > "$built" # with the list that was just written
    fi
    archive_classes
}

# is_of_this_commit DISTRIBUTION: a commit changes no file, but it changes the version.
is_of_this_commit() {
    [ -f "$1/lib/VERSION" ] || return 1
    built_version=$(cat "$1/lib/VERSION")
    case $("$root/cnf/build-version") in
        "$built_version" | "${built_version%.dirty*}".dirty*) ;;
        *) return 1 ;;
    esac
}

# Whether the distribution's list of bundles is made anew at each build.
keeps_no_list() {
    grep -q '<fail.on.changes>false' "$distributions/$1/pom.xml"
}

# drop_list BNDRUN: takes the list of bundles away, which bnd would only add to.
drop_list() {
    awk '/^-runbundles:/ { inside = 1 } !inside { print } inside && !/\\$/ { inside = 0 }' "$1" > "$1.new"
    mv -f "$1.new" "$1"
}

# Nodes start faster with it; where it cannot be made they start as well.
archive_classes() {
    if "$root/cnf/archive-classes" --check "$distribution"; then
        return
    fi
    lock_build
    progress "preparing classes"
    "$root/cnf/archive-classes" "$distribution" > "$instances/archive.log" 2>&1 ||
        echo "carousel: the class archive could not be created, so nodes will start more slowly; see $instances/archive.log" >&2
    progress_end
    unlock_build
}

names_of_distributions() {
    for bndrun in "$distributions"/*/node.bndrun; do
        basename -- "$(dirname -- "$bndrun")"
    done | paste -s -d ' ' -
}
