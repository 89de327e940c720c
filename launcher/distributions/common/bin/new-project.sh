# shellcheck shell=sh disable=SC2154 # The caller sets templates, program and carousel_version.
# The commands new-provider and new-distribution, for an installation and for a clone. The script that sources this file
# defines the functions fail, misuse and find_api_jar, which sets jar.

help_new_provider() {
    cat << END
$program new-provider application|transport|service|crypto|compression NAME [DIR] [--release URL [--bnd]]
$program new-provider api DIR
Creates a Maven project for your own bundle, with a working example class and its test. Build the jar with
"mvn package", and copy it to the deploy directory of a running node.

  NAME           lower-case letters, digits and dashes; a transport is selected by this name in knet_transport
  DIR            the directory to create (default: ./NAME)
  --release URL  take Carousel from this release directory or its URL, and add a Pax Exam test for "mvn verify"
  --bnd          create a bnd workspace with a bndrun file, instead of a Maven project
  --api JAR      without --release, use this carousel.api jar

Without --release, the project gets a copy of carousel.api in its directory lib, which the kind "api" updates.
Exit status: 0 success, 1 the directory already exists or cannot be written, 2 usage error.
END
}

help_new_distribution() {
    cat << END
$program new-distribution NAME [DIR] --release URL [--bundle GROUP:ARTIFACT:VERSION]...
Creates a Maven project for a custom distribution. Select its features in node.bndrun. "mvn verify" then writes the
archive, the Debian package, the RPM and the SBOM, and starts three nodes in a Pax Exam test.

  NAME           lower-case letters, digits and dashes
  DIR            the directory to create (default: ./NAME)
  --release URL  take Carousel from this release directory or its URL
  --bundle GROUP:ARTIFACT:VERSION
                 include this bundle of your own, which Maven must be able to find, for example after "mvn install"

Exit status: 0 success, 1 the distribution already exists or cannot be written, 2 usage error.
END
}

new_provider() {
    jar='' kind='' name='' workspace='' release_url='' is_bnd=''
    while [ $# -gt 0 ]; do
        case $1 in
            --api | --release)
                [ $# -ge 2 ] || misuse "$1 needs a value"
                if [ "$1" = --api ]; then jar=$2; else read_release "$2"; fi
                shift
                ;;
            --bnd) is_bnd=yes ;;
            -*) misuse "unknown option \"$1\" for new-provider" ;;
            *)
                if [ -z "$kind" ]; then
                    kind=$1
                elif [ "$kind" != api ] && [ -z "$name" ]; then
                    name=$1
                elif [ -z "$workspace" ]; then
                    workspace=$1
                else
                    misuse "new-provider takes at most a kind, a name and a directory"
                fi
                ;;
        esac
        shift
    done
    [ -z "$is_bnd" ] || [ -n "$release_url" ] || misuse "--bnd needs --release"
    [ -z "$release_url" ] || [ -z "$jar" ] || misuse "--api and --release exclude each other"
    case $kind in
        application | transport | service | crypto | compression) write_provider ;;
        api)
            [ -z "$release_url" ] || misuse "the kind \"api\" takes no --release"
            [ -f "$workspace/pom.xml" ] || misuse "\"$workspace\" is not a workspace: it has no pom.xml"
            ! grep -q '<repository><id>carousel</id>' "$workspace/pom.xml" ||
                misuse "$workspace takes carousel.api from a release; change carousel.version in its pom.xml"
            install_api
            use_new_api
            echo "$workspace/lib has carousel.api $api_version"
            ;;
        "") misuse "new-provider needs a kind: application, transport, service, crypto or compression" ;;
        *) misuse "unknown kind \"$kind\": use application, transport, service, crypto or compression" ;;
    esac
}

# read_release VALUE: sets release_url to an address that has no special meaning for XML, bnd or sed.
read_release() {
    release_url=$(printf '%s' "$1" | sed -E -e 's/^[[:space:]]+|[[:space:]]+$//g' -e 's#^(https?|file):#\L&#I')
    case $release_url in
        http://?* | https://?* | file:/*)
            case $release_url in
                *[!]A-Za-z0-9._~:/%+[-]*) misuse "the URL of a release must have no user, password, query, quote or blank" ;;
            esac
            release_url=$(printf '%s' "$release_url" | sed 's#/*$##')
            ;;
        *)
            [ -d "$release_url/maven/carousel/carousel.bom/$carousel_version" ] ||
                misuse "\"$release_url\" is neither a URL nor a release directory with Carousel $carousel_version"
            release_url=file://$(printf '%s' "$(CDPATH='' cd -- "$release_url" && pwd)" | od -A n -v -t u1 | LC_ALL=C awk '{
                for (i = 1; i <= NF; i++) {
                    character = sprintf("%c", $i + 0)
                    printf "%s", character ~ /[A-Za-z0-9._~\/-]/ ? character : sprintf("%%%02X", $i)
                }
            }')
            ;;
    esac
}

create_workspace() {
    [ -n "$workspace" ] || workspace=$name
    [ ! -e "$workspace" ] || fail 1 "$workspace already exists"
    mkdir -p -- "$workspace" || fail 1 "$workspace cannot be created"
    echo target/ > "$workspace/.gitignore"
}

write_provider() {
    case $name in
        "" | [!a-z]* | *- | *[!a-z0-9-]*) misuse "\"$name\" is not a valid $kind name: use lower-case letters, digits and dashes, and begin with a letter" ;;
    esac
    package=example.$(echo "$name" | tr -d -)$kind
    class=$(echo "$name-$kind" | awk -F - '{ for (i = 1; i <= NF; i++) printf "%s%s", toupper(substr($i, 1, 1)), substr($i, 2) }')
    sources=$(echo "$package" | tr . /)
    [ -n "$release_url" ] || require_api_jar
    create_workspace
    if [ -n "$is_bnd" ]; then
        write_bnd_workspace
        return
    fi
    if [ -n "$release_url" ]; then
        conditions="PROVIDER RELEASE $kind"
        api_version="\${carousel.version}"
        fill exam/NodeIT.java.in "src/test/java/$sources/NodeIT.java"
    else
        conditions=LIB
        install_api
        mkdir "$workspace/.mvn"
        echo "-Daether.offline.protocols=file" > "$workspace/.mvn/maven.config" # lib is there without a network, too
    fi
    fill workspace/pom.xml.in pom.xml
    fill workspace/bnd.bnd.in bnd.bnd
    fill "$kind/Provider.java.in" "src/main/java/$sources/$class.java"
    fill "$kind/ProviderTest.java.in" "src/test/java/$sources/${class}Test.java"
    echo "$workspace: edit src/main/java/$sources/$class.java; \"mvn package\" there builds it"
}

write_bnd_workspace() {
    conditions=$kind
    project=example.$kind.$name
    fill bnd/build.bnd.in cnf/build.bnd
    fill workspace/bnd.bnd.in "$project/bnd.bnd"
    expand_template bnd/project.bnd.in >> "$workspace/$project/bnd.bnd"
    fill bnd/node.bndrun.in "$project/node.bndrun"
    fill bnd/corosync.conf.in "$project/corosync.conf"
    fill "$kind/Provider.java.in" "$project/src/main/java/$sources/$class.java"
    echo cnf/cache/ >> "$workspace/.gitignore"
    echo "$workspace/$project: edit src/main/java/$sources/$class.java; \"bnd compile\" and \"bnd build\" there build it"
}

require_api_jar() {
    [ -n "$jar" ] || find_api_jar
    [ -r "$jar" ] || fail 1 "$jar cannot be read"
}

# Puts carousel.api into the workspace's lib, a Maven repository. Maven copies the jar into the user's local repository. Its version
# therefore contains a checksum: the copy never replaces another artifact, and Maven never uses an older copy instead.
install_api() {
    require_api_jar
    api_version=$carousel_version-workspace-$(sha256sum < "$jar" | cut -c 1-12)
    repository=lib/carousel/carousel.api/$api_version
    fill api.pom.in "$repository/carousel.api-$api_version.pom"
    cat "$jar" > "$workspace/$repository/carousel.api-$api_version.jar"
}

# Makes an existing workspace depend on the carousel.api that install_api has put there, and deletes the earlier ones.
use_new_api() {
    dependency='<artifactId>carousel\.api</artifactId>[[:space:]]*<version>'
    sed -i -z "s#\($dependency\)[^<]*#\1$api_version#g" "$workspace/pom.xml"
    grep -qF "<version>$api_version<" "$workspace/pom.xml" ||
        fail 1 "$workspace/pom.xml has no version directly after the artifactId carousel.api; set that dependency's version to $api_version"
    find "$workspace/lib/carousel/carousel.api" -mindepth 1 -maxdepth 1 ! -name "$api_version" -exec rm -rf {} +
}

require_distribution_name() {
    case $1 in
        "" | template | target | common | *[!a-z0-9-]* | -*) misuse "\"$1\" is not a valid distribution name: use lower-case letters, digits and dashes" ;;
    esac
}

new_distribution() {
    name='' workspace='' release_url='' bundles=''
    while [ $# -gt 0 ]; do
        case $1 in
            --release | --bundle)
                [ $# -ge 2 ] || misuse "$1 needs a value"
                if [ "$1" = --bundle ]; then add_bundle "$2"; else read_release "$2"; fi
                shift
                ;;
            -*) misuse "unknown option \"$1\" for new-distribution" ;;
            *)
                if [ -z "$name" ]; then
                    name=$1
                elif [ -z "$workspace" ]; then
                    workspace=$1
                else
                    misuse "new-distribution takes at most a name and a directory"
                fi
                ;;
        esac
        shift
    done
    require_distribution_name "$name"
    [ -n "$release_url" ] || misuse "new-distribution needs --release with a release directory or its URL"
    create_workspace
    conditions=DISTRIBUTION
    package=example.distribution
    fill distribution/pom.xml.in pom.xml
    fill exam/NodeIT.java.in src/test/java/example/distribution/NodeIT.java
    # The plugin adds base.bndrun. A package replaces Corosync, so it needs the IPC server and the native calls.
    write_bndrun 'mvn verify' | sed -E -e '/^-include:/d' -e 's/^#(-runrequires\.(ipc|os):)/\1/' > "$workspace/node.bndrun"
    echo "$workspace: edit node.bndrun to select its features; \"mvn verify\" there builds and tests it"
}

add_bundle() {
    coordinate='\([A-Za-z0-9._+-]\{1,\}\)'
    element=$(printf '%s' "$1" | sed -n -z "s#^[[:space:]]*$coordinate:$coordinate:${coordinate}[[:space:]]*\$#<groupId>\1</groupId><artifactId>\2</artifactId><version>\3</version>#p")
    [ -n "$element" ] || misuse "\"$1\" is not a bundle's GROUP:ARTIFACT:VERSION"
    bundles="$bundles${bundles:+\\n}    <dependency>$element</dependency>"
}

# write_bndrun BUILD_COMMAND: prints the file that selects the features of the distribution.
write_bndrun() {
    expand_template distribution/node.bndrun.in | sed "s#@BUILD@#$1#"
}

# fill TEMPLATE FILE: writes a file of the workspace.
fill() {
    mkdir -p -- "$(dirname -- "$workspace/$2")"
    expand_template "$1" > "$workspace/$2"
}

# expand_template TEMPLATE: prints it with the values of its placeholders. A line that begins with a condition, such as
# @RELEASE@, is kept only if the variable conditions has that word.
expand_template() {
    select_lines < "$templates/$1" |
        sed -e "/^@EXAM_DEPENDENCIES@/{r $templates/exam/dependencies.xml.in" -e 'd;}' \
            -e "/^@EXAM_PLUGIN@/{r $templates/exam/plugin.xml.in" -e 'd;}' | select_lines |
        sed -e "s/@KIND@/${kind:-}/g" -e "s/@NAME@/$name/g" -e "s/@PACKAGE@/${package:-}/g" -e "s/@CLASS@/${class:-}/g" \
            -e "s/@API_VERSION@/${api_version:-}/g" -e "s/@VERSION@/$carousel_version/g" \
            -e "s#@URL@#${release_url:-}#g" -e "s#@BUNDLES@#${bundles:-}#"
}

select_lines() {
    sed -E -e "s/^@($(echo "${conditions:-NONE}" | tr ' ' '|'))@//" \
        -e '/^@(LIB|RELEASE|PROVIDER|DISTRIBUTION|transport|crypto|compression)@/d'
}
