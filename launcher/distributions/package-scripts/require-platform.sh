# shellcheck shell=sh
# Rejects a host for which the package has no native libraries. The build copies this file into the packages' scripts.
platform="$(uname -m), $(getconf LONG_BIT) bits, $(getconf GNU_LIBC_VERSION 2> /dev/null || echo 'no glibc')"
case $platform in
    'x86_64, 64 bits, glibc'* | 'aarch64, 64 bits, glibc'*) ;;
    *)
        echo "carousel: A node needs 64-bit Linux with glibc on x86-64 or Arm, but this host has $platform." \
            "Nothing was changed." >&2
        exit 1
        ;;
esac
