# shellcheck shell=sh
# Keeps the engine that a host had before an installation, until the new one has proved that it can run. dpkg cannot undo
# an installation after the new files are in place. The build copies this file into the Debian package's scripts.
home=/usr/share/carousel
previous=/usr/share/carousel-previous
drop_ins=/usr/lib/systemd/system/corosync.service.d
# A file in this directory hides the drop-in of the same name, and the administrator's own files stay untouched.
overrides=/etc/systemd/system.control/corosync.service.d

has_systemd() {
    [ -d /run/systemd/system ]
}

reload_units() {
    ! has_systemd || systemctl --system daemon-reload
}

select_previous_engine() {
    mkdir -p "$overrides"
    cp -a "$previous/drop-ins/." "$overrides"
}

select_installed_engine() {
    rm -f "$overrides/carousel.conf" "$overrides/carousel-sandbox.conf"
    rmdir "$overrides" 2> /dev/null || true
}

# If an earlier attempt has failed, the engine that it kept is still the one that works.
keep_previous_engine() {
    if [ ! -d "$previous" ]; then
        rm -rf "$previous.new"
        mkdir -p "$previous.new/drop-ins"
        if [ -f "$drop_ins/carousel.conf" ] && [ -d "$home/lib" ]; then
            for part in bin bundles defaults deploy etc lib state; do
                [ ! -e "$home/$part" ] || cp -a "$home/$part" "$previous.new"
            done
            sed "s|$home/|$previous/|" "$drop_ins/carousel.conf" > "$previous.new/drop-ins/carousel.conf"
        else
            ln -s /dev/null "$previous.new/drop-ins/carousel.conf"
            ln -s /dev/null "$previous.new/drop-ins/carousel-sandbox.conf"
        fi
        mv "$previous.new" "$previous"
    fi
    select_previous_engine
}

discard_previous_engine() {
    select_installed_engine
    rm -rf "$previous" "$previous.new"
}
