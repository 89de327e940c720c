# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# Builds the manual as a web site. Part of ./carousel.

help_docs() {
    cat << 'END'
./carousel docs [--no-generate]
Builds the manual as a searchable web site in target/manual, and prints the path of its first page. The site needs no
network and no web server. The lists of commands, keys and metrics are first generated again from the code.

  --no-generate  use the reference pages as they are; this needs neither Java nor Maven

Needs MkDocs and its Material theme (Debian: apt-get install mkdocs mkdocs-material). The build fails if a link or an
anchor is broken, or if a page is missing from the navigation in mkdocs.yml.
Exit status: 0 success, 1 the build failed, 2 usage error, 127 MkDocs, Java or Maven is missing.
END
}

docs() {
    case $#,${1:-} in
        0, | 1,--no-generate) ;;
        *) misuse "unknown option \"$*\" for docs" ;;
    esac
    # The help lists the installed themes.
    mkdocs build --help 2> /dev/null | grep -q -w material ||
        fail 127 "MkDocs or its Material theme was not found; install both (Debian: apt-get install mkdocs mkdocs-material)."
    if [ $# -eq 0 ]; then
        build_module itests/reference
        "$root/cnf/generate-reference"
    fi
    PYTHONDONTWRITEBYTECODE=1 mkdocs build --strict --config-file "$root/mkdocs.yml" >&2 ||
        fail 1 "the manual could not be built; correct the problems above"
    echo "$root/target/manual/index.html"
}
