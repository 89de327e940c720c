# shellcheck shell=sh disable=SC2154,SC2034 # The variables belong to ./carousel and to new-project.sh.
# Runs new-provider and new-distribution in a clone. Part of ./carousel.

new_project() {
    program=./carousel
    templates=$distributions/common/templates
    carousel_version=$(sed -n 's/^  <version>\(.*\)<\/version>$/\1/p' "$root/pom.xml")
    # shellcheck source=launcher/distributions/common/bin/new-project.sh
    . "$distributions/common/bin/new-project.sh"
    case "$command: $* " in
        new-provider:*" --help "* | new-provider:*" -h "*) help_new_provider ;;
        new-provider:*) new_provider "$@" ;;
        *" --help "* | *" -h "*) help_new_module ;;
        *" --release "*) new_distribution "$@" ;;
        *) new_module "$@" ;;
    esac
}

find_api_jar() {
    build_module bundles/api
    jar=$root/bundles/api/target/carousel.api-$carousel_version.jar
}

help_new_module() {
    help_new_distribution
    cat << 'END'

./carousel new-distribution NAME
Adds the distribution to this clone's build instead. Edit launcher/distributions/NAME/node.bndrun, and then build it
with "./carousel dist NAME", or start a node with "./carousel start -d NAME".
END
}

new_module() {
    [ $# -eq 1 ] || misuse "without --release, new-distribution takes one name"
    require_distribution_name "$1"
    name=$1
    folder=$distributions/$name
    [ ! -e "$folder" ] || fail 1 "the distribution \"$name\" already exists: $folder"
    mkdir "$folder"
    sed "s/NAME/$name/g" "$distributions/template/pom.xml.in" > "$folder/pom.xml"
    update_parent_version "$folder/pom.xml"
    write_bndrun "./carousel dist $name" > "$folder/node.bndrun"
    sed "s#^\( *\)<module>launcher/distributions/full</module>#&\\
\1<module>launcher/distributions/$name</module>#" "$root/pom.xml" > "$root/pom.xml.new"
    mv -f "$root/pom.xml.new" "$root/pom.xml"
    echo "edit $folder/node.bndrun to select its features, then run \"./carousel dist $name\""
}
