# shellcheck shell=sh disable=SC2154 # The variables belong to ./carousel.
# The command lint. Part of ./carousel.

help_lint() {
    cat << 'END'
./carousel lint [MODULE]
Checks all Java code, including the tests, with Error Prone, NullAway and the formatter. Checks the scripts with
shellcheck, ruff, mypy and ESLint, and the sources against the rules in cnf/README.md. Runs no test.

With MODULE, such as bundles/totem or totem, it checks only the Java code of that module, and needs only a JDK and
Maven. Otherwise it also needs Python 3, shellcheck, mypy, npm, and either ruff or micromamba.
"mvn spotless:apply -pl DIRECTORY" formats a module. Exit status: 0 no findings, 1 findings, 2 usage error.
END
}

lint() {
    case $#,${1:-} in
        0,) lint_all ;;
        1,[!-]*)
            find_module "$1"
            lint_java -pl "$module" -am "-Dcarousel.tested=$module"
            ;;
        *) misuse "lint takes at most the name of one module" ;;
    esac
    echo "the linters found nothing"
}

lint_all() {
    failed_checks=
    for check in references guarantees words threads loggers scripts; do
        "$root/cnf/checks/check-$check" || failed_checks="$failed_checks cnf/checks/check-$check"
    done
    # .mvn/jvm.config suits short builds. This one runs long enough for the optimising compiler.
    export MAVEN_OPTS="-XX:TieredStopAtLevel=4 -XX:CompileThresholdScaling=3 -XX:MaxInlineLevel=6 \
        -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:ReservedCodeCacheSize=500m ${MAVEN_OPTS:-}"
    lint_java -T 1C --fail-at-end
    [ -z "$failed_checks" ] || fail 1 "these checks have findings, which are listed above:$failed_checks"
}

# The linters run in the compiler. They do not change its output, so the other commands use this build.
lint_java() {
    lock_build
    # A finding leaves its module without a jar, although no source has changed.
    find "$root" -path '*/target/built' -type f -delete
    run_maven package -Dcarousel.lint -DskipTests "$@"
    unlock_build
}
