# shellcheck shell=sh disable=SC2154 # The variables belong to ./carousel.
# The command test. Part of ./carousel.

help_test() {
    cat << 'END'
./carousel test [--all | --topic TOPIC | --slice TOPIC | --soak] [--repeat N] [-DNAME=VALUE...]
./carousel test MODULE [CLASS[#METHOD]] [--repeat N] [-DNAME=VALUE...]
./carousel test --mutations [AREA...]
Builds what has changed, and runs the unit tests of all modules and some integration tests with real rings.
Simulations use fewer seeds, and slow tests are left out. "./carousel lint" runs the linters.

MODULE is a directory such as bundles/totem, or its last part. The command then runs only the tests of that module, with
all seeds. CLASS selects among them, and may contain the wildcard *.

  --all          also all seeds, the slow unit tests, and the integration tests that belong to no topic
  --topic TOPIC  only the long integration tests of this topic
  --slice TOPIC  as --all, and also this topic
  --soak         as --all, and also all topics; then the release criterion and "./carousel explore"
  --repeat N     runs the tests N times (1 to 9999), counts the failed runs and keeps their logs
  -DNAME=VALUE   sets a property for the tests; -PPROFILE activates a Maven profile
  --mutations    checks with PIT that the tests of the safety rules notice changes to the code; the areas are lease,
                 singletons, raft, changes, modes, release, prediction, watchdog, deployment and system (default: all)

A test is skipped if it needs root, Corosync daemons or another program that is missing. The last lines of the output
give the reasons. Exit status: 0 all tests passed, 1 a test or the build failed, 2 usage error.

The topics, with the numbers that are their aliases, and the time of their last successful run:
END
    cat "$root/.ci/results" "$root/.ci/parts" 2> /dev/null | awk '$2 == "passed" { time[$1] = $3 " s" }
        !/^#/ && $2 == "topic" { printf "  %-20s %2s %8s\n", $1, $3, time[$1] }'
}

test_all() {
    if [ "${1:-}" = --mutations ]; then
        shift
        exec "$root/cnf/mutations/run" "$@"
    fi
    scope='' topic='' module='' class='' runs=1 pending=''
    # Afterwards, the arguments are only the options for Maven.
    for argument in "$@"; do
        shift
        case $pending:$argument in
            :-[DP]?*) set -- "$@" "$argument" ;;
            *) read_test_argument "$argument" ;;
        esac
    done
    [ -z "$pending" ] || misuse "$pending needs a value"

    case $scope,$module,$class in
        ,,) case " $*" in *" -Dtest="* | *" -Dit.test="* | *" -P"*) ;; *) set -- -Dcarousel.quick=true "$@" ;; esac ;;
        --all,,) set -- -Pall "$@" ;;
        --soak,,) set -- -Pall,soak "$@" ;;
        --slice,,) set -- -Pall "-Dcarousel.tests.excluded=soak & !$topic" "$@" ;;
        --topic,,)
            module=itests/system
            set -- -Psoak "-Dcarousel.tests=$topic" "-Dcarousel.tests.alone=alone & $topic" "$@"
            ;;
        --*) misuse "$scope cannot be combined with a module" ;;
        ,*,) set -- -Dcarousel.unit.excluded=nothing "$@" ;;
        ,itests/system,*) set -- "-Dit.test=$class" "$@" ;;
        *) set -- "-Dtest=$class" "$@" ;;
    esac
    [ -z "$module" ] || set -- -pl "$module" -am "-Dcarousel.tested=$module" "$@"

    lock_build
    tests_begin=$instances/test.begin
    if [ "$runs" -eq 1 ]; then
        run_tests "$@"
    else
        repeat_tests "$@"
    fi
    unlock_build
    [ -n "$module" ] || print_slowest_tests
    if [ "$scope" = --soak ]; then
        "$root/.ci/steps" criterion
        "$root/.ci/steps" exploration
    fi
    if [ -z "$module" ]; then
        echo "all tests passed"
    else
        echo "the tests of ${topic:-$module} passed"
    fi
    print_skipped_tests
}

# read_test_argument ARGUMENT: "pending" is the option that still needs its value.
read_test_argument() {
    option=$pending
    pending=
    case $option:$1 in
        --repeat:*)
            case $1 in "" | 0* | *[!0-9]* | ?????*) misuse "--repeat needs a number from 1 to 9999, not \"$1\"" ;; esac
            runs=$1
            ;;
        --topic:* | --slice:*) find_topic "$1" ;;
        :--repeat) pending=$1 ;;
        :--all | :--soak | :--topic | :--slice)
            [ -z "$scope" ] || misuse "$1 cannot be combined with $scope"
            scope=$1
            case $1 in --topic | --slice) pending=$1 ;; esac
            ;;
        :-*) misuse "unknown option \"$1\" for test" ;;
        *)
            if [ -z "$module" ]; then
                find_module "$1"
            else
                [ -z "$class" ] || misuse "unexpected argument \"$1\"; separate several classes with commas"
                class=$1
            fi
            ;;
    esac
}

# normalize NAME: prints it in lower case and without whitespace.
normalize() {
    printf %s "$1" | tr -d '[:space:]' | tr '[:upper:]' '[:lower:]'
}

# find_topic NAME: sets topic to the topic with this name or number.
find_topic() {
    topic=$(awk -v name="$(normalize "$1")" \
        '!/^#/ && $2 == "topic" && name != "-" && ($1 == name || $3 == name) { print $1 }' "$root/.ci/parts")
    [ -n "$topic" ] || misuse "no topic is named \"$1\""
}

# find_module NAME: sets module to the one module whose directory is NAME, or ends with it.
find_module() {
    name=$(normalize "$1")
    name=${name#./}
    name=${name%/}
    module=$(sed -n 's#.*<module>\(.*\)</module>.*#\1#p' "$root/pom.xml" | while read -r each; do
        case /$each in */"$name") echo "$each" ;; esac
    done | paste -s -d ' ' -)
    case $module in
        "") misuse "no module is named \"$1\"; pom.xml lists the modules" ;;
        *" "*) misuse "\"$1\" matches several modules: $module" ;;
    esac
}

# run_tests MAVEN_OPTION...
run_tests() {
    touch "$tests_begin"
    run_maven post-integration-test -T 1.5C "$@"
    ! grep -q '^\[ERROR\] Tests run: ' "$log" || fail 1 "a test failed; Maven's full output is in $log"
    grep -q 'Tests run: [1-9]' "$log" || fail 1 "no test was found${module:+ in $module}${class:+ for $class}"
}

# repeat_tests MAVEN_OPTION...
repeat_tests() {
    rm -f "$instances"/failed-run-*.log
    failed_runs=0
    for run in $(seq "$runs"); do
        echo "run $run of $runs"
        if ! (run_tests "$@"); then
            # A failure before the first test, such as a compiler error, would only happen again.
            grep -q -s -E 'Running |Tests run: [1-9]' "$instances/build.log" || exit 1
            cp "$instances/build.log" "$instances/failed-run-$run.log"
            failed_runs=$((failed_runs + 1))
        fi
    done
    [ "$failed_runs" -eq 0 ] || fail 1 "$failed_runs of $runs runs failed; see $instances/failed-run-*.log"
}

# read_test_reports SED_SCRIPT: applies it to the reports of the last run.
read_test_reports() {
    find "$root/$module" -path '*/target/*-reports/TEST-*.xml' -newer "$tests_begin" -exec sed -n "$1" {} +
}

print_slowest_tests() {
    seconds=$(($(date +%s) - $(stat -c %Y "$tests_begin")))
    echo "slowest test classes in seconds (classes run in parallel; build and tests took $seconds s):"
    read_test_reports 's/^<testsuite .* name="\([^"]*\)" time="\([^"]*\).*/\2 \1/p' | tr -d , | sort -rn |
        awk '{ all += $1 } NR <= 15 { printf "%8.1f  %s\n", $1, $2 } END { printf "%8.1f  all\n", all }'
}

print_skipped_tests() {
    reasons=$(read_test_reports 's/.*<skipped.*\[CDATA\[[^:]*: //p' |
        sed -e 's/^Assumption failed: //' -e 's/^skipped: //' | sort | uniq -c)
    [ -z "$reasons" ] || printf 'some tests were skipped for these reasons:\n%s\n' "$reasons"
}
