# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The command dist. Part of ./carousel.

help_dist() {
    cat << 'END'
./carousel dist NAME [--deb] [--rpm]
Builds the distribution NAME (minimal, standard, full, satellite, or your own). Prints the paths of its directory,
archive, executable jar and SBOM (CycloneDX). The first three need only Java 25 or newer to run.
--deb and --rpm also build a Debian package and an RPM, which make corosync.service run a Carousel node. Building
them needs neither dpkg nor rpm.
The build is reproducible. If a requirement cannot be resolved, the error names it and lists the alternatives.
Exit status: 0 success, 1 the build failed, 2 usage error or unknown distribution.
END
}

dist() {
    formats=
    for argument in "$@"; do
        shift
        case $argument in
            --deb | --rpm) formats="$formats ${argument#--}" ;;
            -*) misuse "unknown option \"$argument\" for dist" ;;
            *) set -- "$@" "$argument" ;;
        esac
    done
    [ $# -eq 1 ] || misuse "dist takes the name of one distribution: $(names_of_distributions)"
    build_distribution "$1"
    own_version=$(cat "$distribution/lib/VERSION")
    time=$(sed -n 's/.*<project.build.outputTimestamp>\(.*\)<.*/\1/p' "$root/pom.xml")
    output=$distributions/$1/target/carousel-$1-$own_version
    build_module launcher/distributor
    find_java java
    classes=$root/launcher/distributor/target/classes:$(cat "$root/launcher/distributor/target/class-path")
    "$JAVA" -XX:TieredStopAtLevel=1 -Dslf4j.internal.verbosity=ERROR -cp "$classes" \
        carousel.distributor.SbomCommand "$distribution" "$distributions/$1/target/origins" "$1" "$own_version" "$time" "$output.cdx.json" ||
        exit 1
    for format in $formats; do
        "$JAVA" -XX:TieredStopAtLevel=1 -Dslf4j.internal.verbosity=ERROR -cp "$classes" \
            carousel.distributor.PackageCommand "$distribution" "$distributions" "$1" "$own_version" "$time" "$output.$format" || exit 1
    done
    echo "$distribution"
    echo "$output.tar.gz"
    echo "$output.jar"
    echo "$output.cdx.json"
    for format in $formats; do
        echo "$output.$format"
    done
}
