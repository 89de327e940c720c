# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# Writes a release into a directory for a static web server. Part of ./carousel.

APT_ARCHITECTURES='amd64 arm64'
RELEASE_PACKAGES='apt-utils createrepo-c rpm gpg gpg-agent mkdocs mkdocs-material'

help_release() {
    cat << 'END'
./carousel release DIRECTORY --key KEY --url URL [--package FILE]...
Builds this version, and writes a directory that any static web server can serve. It uploads nothing.

  index.html   the commands for users, with your address
  apt/         a signed apt repository with the packages carousel (full) and carousel-satellite
  rpm/         a signed dnf repository with the same packages
  ansible/     the Ansible role
  maven/       a Maven repository with all bundles, the launcher, the libraries, the Maven plugin and the BOM
  osgi/        all bundles and their dependencies as an OSGi repository, for bnd
  downloads/   the archives of full and satellite, their SBOMs, the executable jar, the RPMs, and signed checksums
  manual/      the manual's site

  --key KEY       sign with this secret key of GnuPG, given by its fingerprint or user id
  --url URL       the address at which you will serve DIRECTORY; Maven needs https, except on localhost
  --package FILE  also put this Debian package of an earlier release into the apt repository

If DIRECTORY has earlier releases, they stay available for rollbacks. A failed run leaves it unchanged.
Needs apt-ftparchive, createrepo_c, rpmsign, gpg and MkDocs
(Debian: apt-get install apt-utils createrepo-c rpm gpg gpg-agent mkdocs mkdocs-material).
Exit status: 0 success, 1 failure, 2 usage error, 127 a program is missing.
END
}

release() {
    read_release_options "$@"
    for program in apt-ftparchive dpkg-deb createrepo_c rpmsign gpg mkdocs; do
        command -v "$program" > /dev/null ||
            fail 127 "$program was not found (Debian: apt-get install $RELEASE_PACKAGES)."
    done
    find_signing_key
    maven_version=$(sed -n 's/^  <version>\(.*\)<\/version>$/\1/p' "$root/pom.xml")
    open_staging_directory
    docs --no-generate > /dev/null
    rm -rf "$staging/manual"
    cp -R "$root/target/manual" "$staging/manual"
    write_downloads
    write_apt_repository
    write_dnf_repository
    write_maven_repository
    write_osgi_repository
    sed -e "s|@URL@|$base_url|g" -e "s|@VERSION@|$own_version|g" -e "s|@MAVEN_VERSION@|$maven_version|g" \
        -e "s|@FINGERPRINT@|$fingerprint|g" "$root/cnf/release/index.html" > "$staging/index.html"
    chmod -R a+rX "$staging"
    # Two renames replace the directory, so that a server never has an index without its files.
    [ ! -e "$release_directory" ] || mv "$release_directory" "$scratch/replaced"
    mv "$staging" "$release_directory" || {
        mv "$scratch/replaced" "$release_directory"
        exit 1
    }
    echo "$release_directory"
}

read_release_options() {
    release_directory=
    signing_key=
    base_url=
    earlier_packages=
    while [ $# -gt 0 ]; do
        case $1 in
            --key | --url | --package)
                [ $# -ge 2 ] || misuse "$1 needs a value"
                value=$(printf '%s' "$2" | sed -E 's/^[[:space:]]+|[[:space:]]+$//g')
                case $1 in
                    --key) signing_key=$value ;;
                    --url) base_url=$(printf '%s' "$value" | sed -E -e 's|/+$||' -e 's|^https?:|\L&|I') ;;
                    --package) earlier_packages=$(printf '%s\n%s' "$earlier_packages" "$2") ;;
                esac
                shift
                ;;
            -*) misuse "unknown option \"$1\" for release" ;;
            *)
                [ -z "$release_directory" ] || misuse "release takes one directory"
                release_directory=$1
                ;;
        esac
        shift
    done
    if [ -z "$release_directory" ] || [ -z "$signing_key" ] || [ -z "$base_url" ]; then
        misuse "release needs a directory, --key and --url"
    fi
    release_directory=$(readlink -m -- "$release_directory")
    # The address becomes part of a web page and of commands, so it must not have characters that are special there.
    case $base_url in
        *[!]A-Za-z0-9._~:/%+[-]*) ;;
        http://?* | https://?*) return ;;
    esac
    misuse "the URL must begin with http:// or https://, and have no user, password, query, quote or blank"
}

find_signing_key() {
    # The first fingerprint after a line "sec" is that of a primary key.
    fingerprint=$(gpg --batch --with-colons --list-secret-keys -- "$signing_key" 2> /dev/null |
        sed -n '/^sec:/{n;s/^fpr:*\([0-9A-F]*\):.*/\1/p}')
    case $fingerprint in
        '') fail 1 "gpg has no secret key \"$signing_key\". \"gpg --list-secret-keys\" lists the keys." ;;
        *[!0-9A-F]*) fail 1 "several secret keys match \"$signing_key\". Name one by its fingerprint." ;;
    esac
    echo test | sign --detach-sign > /dev/null || fail 1 "gpg cannot sign with the key $fingerprint."
}

sign() {
    gpg --yes --armor --digest-algo SHA512 --local-user "$fingerprint" "$@"
}

# Sets staging to a copy of the release directory, on the same file system.
open_staging_directory() {
    if [ -e "$release_directory" ] && [ ! -f "$release_directory/apt/dists/stable/InRelease" ]; then
        if [ ! -d "$release_directory" ] || [ -n "$(ls -A "$release_directory")" ]; then
            fail 1 "$release_directory is neither empty nor a release directory."
        fi
    fi
    # Maven never downloads a version twice, so users would have different files under one name.
    [ ! -e "$release_directory/maven/carousel/carousel.bom/$maven_version" ] ||
        fail 1 "$release_directory already has the release $maven_version. Raise the version, or use a new directory."
    mkdir -p "$(dirname -- "$release_directory")"
    scratch=$(mktemp -d "$(dirname -- "$release_directory")/.carousel-release.XXXXXX")
    trap 'rm -rf "$scratch"' EXIT
    trap 'exit 1' HUP INT PIPE TERM
    staging=$scratch/new
    mkdir "$staging"
    [ ! -d "$release_directory" ] || cp -a "$release_directory/." "$staging"
    while IFS= read -r package; do
        [ -z "$package" ] || add_to_pool "$package"
    done << END
$earlier_packages
END
}

add_to_pool() {
    pooled_name=$(dpkg-deb --field -- "$1" Package) || true
    case $pooled_name in
        carousel | carousel-satellite) ;;
        *) fail 1 "$1 is not a Debian package of Carousel." ;;
    esac
    pooled=$staging/apt/pool/main/c/carousel/${pooled_name}_$(dpkg-deb --field -- "$1" Version)_all.deb
    [ ! -e "$pooled" ] || cmp -s -- "$1" "$pooled" ||
        fail 1 "the apt repository already has a different package with the version of $1."
    install -D -m 644 -- "$1" "$pooled"
}

write_downloads() {
    downloads=$staging/downloads/$maven_version
    mkdir -p "$downloads"
    dist satellite --deb --rpm > /dev/null
    cp "$output.tar.gz" "$output.cdx.json" "$output.rpm" "$downloads"
    add_to_pool "$output.deb"
    satellite_version=$own_version
    dist full --deb --rpm > /dev/null
    [ "$satellite_version" = "$own_version" ] ||
        fail 1 "the distributions have the versions $satellite_version and $own_version. Commit your changes first."
    cp "$output.tar.gz" "$output.cdx.json" "$output.jar" "$output.rpm" "$downloads"
    add_to_pool "$output.deb"
    tar -C "$root/launcher/distributions/ansible" \
        --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 -c carousel |
        gzip --no-name > "$downloads/carousel-ansible-role.tar.gz"
    install -D -m 644 "$downloads/carousel-ansible-role.tar.gz" "$staging/ansible/carousel.tar.gz"
    (cd "$downloads" && sha256sum carousel-* > SHA256SUMS)
    sign --detach-sign "$downloads/SHA256SUMS"
}

write_apt_repository() (
    cd "$staging/apt" || exit 1
    rm -rf dists
    for architecture in $APT_ARCHITECTURES; do
        index=dists/stable/main/binary-$architecture/Packages
        mkdir -p "${index%/*}"
        apt-ftparchive packages pool > "$index"
        gzip --keep --no-name "$index"
    done
    set --
    for field in Origin=Carousel Label=Carousel Suite=stable Codename=stable Components=main \
        "Architectures=$APT_ARCHITECTURES"; do
        set -- "$@" -o "APT::FTPArchive::Release::$field"
    done
    apt-ftparchive "$@" release dists/stable > "$scratch/Release"
    mv "$scratch/Release" dists/stable/Release
    sign --output dists/stable/InRelease --clearsign dists/stable/Release
    sign --output dists/stable/Release.gpg --detach-sign dists/stable/Release
    gpg --armor --export-options export-minimal --export "$fingerprint" > ../signing-key.asc
    # With the key in this file, apt trusts it for this repository alone, and a host needs only one download.
    {
        printf '%s\n' 'Types: deb' "URIs: $base_url/apt" 'Suites: stable' 'Components: main' 'Signed-By:'
        sed -e 's/^$/./' -e 's/^/ /' ../signing-key.asc
    } > carousel.sources
)

# The RPMs in downloads stay unsigned, so that they are reproducible.
write_dnf_repository() (
    mkdir -p "$staging/rpm/packages"
    cd "$staging/rpm" || exit 1
    for package in "$downloads"/*.rpm; do
        cp "$package" packages
        rpmsign --define "__gpg $(command -v gpg)" --define "_gpg_name $fingerprint" \
            --define '_gpg_digest_algo sha256' --addsign "packages/${package##*/}" > /dev/null
    done
    rm -rf repodata
    createrepo_c --quiet --no-database .
    sign --detach-sign repodata/repomd.xml
    printf '%s\n' '[carousel]' 'name=Carousel' "baseurl=$base_url/rpm" 'gpgcheck=1' 'repo_gpgcheck=1' \
        "gpgkey=$base_url/signing-key.asc" > carousel.repo
)

# The BOM says which libraries are meant for users. Maven adds their parents and dependencies. The distribution minimal
# depends on the launcher and on every bundle.
write_maven_repository() {
    modules=$(sed -n 's/.*<groupId>carousel<.groupId><artifactId>\([^<]*\)<.*/:\1,/p' "$root/launcher/bom/pom.xml" | tr -d '\n')
    modules=$modules:carousel.bom,:carousel.karaf,:carousel-maven-plugin,:carousel.distribution.minimal
    lock_build
    run_maven deploy -Prelease -pl "$modules" -am -Dmaven.install.skip=true -Dmaven.test.skip=true \
        "-DaltDeploymentRepository=release::file://$(printf '%s' "$staging" | sed 's/%/%25/g')/maven"
    unlock_build
}

write_osgi_repository() {
    mkdir -p "$staging/osgi/$maven_version"
    cp "$root"/launcher/repository/target/osgi/* "$distributions/base.bndrun" "$staging/osgi/$maven_version"
}
