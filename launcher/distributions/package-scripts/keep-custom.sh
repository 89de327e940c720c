# shellcheck shell=sh
# The custom packages of releases up to 0.6.0 have no epoch, so apt and dnf take a stock package for their upgrade.

# keep_custom_package INSTALLED NEW: exits if the new version is a stock package that would replace such a package.
keep_custom_package() {
    case "$1 to $2" in
        *:* | *+minimal\ to* | *+full\ to* | *+satellite\ to*) ;;
        0.[0-6].*+*+*\ to*)
            echo "carousel: the installed version $1 is a custom distribution, whose bundles this package lacks." \
                "Build it with the new release, or remove it first." >&2
            exit 1
            ;;
    esac
}
