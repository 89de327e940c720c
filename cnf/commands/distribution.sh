# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The commands for distributions: dist and new-distribution. Part of ./carousel.

help_dist() {
    cat << 'END'
./carousel dist NAME [--deb] [--rpm]
Builds the distribution NAME (minimal, standard, full, satellite, or your own). Prints the paths of its directory,
archive, executable jar and SBOM (CycloneDX). The first three need only Java 17 or newer to run.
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
    build_module launcher/distributor "$root/launcher/distributor/target/built" launcher/distributor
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

help_new_distribution() {
    cat << 'END'
./carousel new-distribution NAME
Creates a custom distribution and adds it to the build. Edit launcher/distributions/NAME/node.bndrun to select its
features. Then build it with "./carousel dist NAME", or start a node with "./carousel start -d NAME".
Exit status: 0 success, 1 the distribution already exists, 2 usage error.
END
}

new_distribution() {
    [ $# -eq 1 ] || misuse "new-distribution takes one name"
    case $1 in
        "" | template | target | common | *[!a-z0-9-]* | -*) misuse "\"$1\" is not a valid distribution name: use lower-case letters, digits and dashes" ;;
    esac
    folder=$distributions/$1
    [ ! -e "$folder" ] || fail 1 "the distribution \"$1\" already exists: $folder"
    mkdir "$folder"
    sed "s/NAME/$1/g" "$distributions/template/pom.xml.in" > "$folder/pom.xml"
    update_parent_version "$folder/pom.xml"
    sed "s/NAME/$1/g" "$distributions/template/distribution.bndrun" > "$folder/node.bndrun"
    sed "s#^\( *\)<module>launcher/distributions/full</module>#&\\
\1<module>launcher/distributions/$1</module>#" "$root/pom.xml" > "$root/pom.xml.new"
    mv -f "$root/pom.xml.new" "$root/pom.xml"
    echo "edit $folder/node.bndrun to select its features, then run \"./carousel dist $1\""
}
