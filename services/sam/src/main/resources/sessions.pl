# Moves the processes of an application back from login sessions, which "su" and "runuser -l" open. In a session, they
# would be outside the cgroup whose end shows that the application has stopped. A shutdown would also signal them all at
# once, and su kills its child 2 s after a signal.
#   sessions.pl UNIT CGROUP MAIN PROCESS...   for one unit. CGROUP is a path as systemd prints it, which may be empty,
#                                             and MAIN is the main process or 0. Status 3: a su of the unit is still
#                                             opening its session, and has not been moved
#   sessions.pl                               for all applications of the host; LoginSessions runs this at a shutdown
# stop-order.pl loads this file for its functions. Like the subreaper, it uses no module.
my $OPENING_STATUS = 3;
my $SESSIONS = '/run/systemd/sessions';
my $status = 0;

sub read_proc {
    open my $file, '<', "/proc/$_[0]" or return '';
    sysread $file, my $text, 4096 or return '';
    return $text;
}

sub all_pids {
    opendir my $directory, '/proc' or return;
    return grep { /^\d+$/ } readdir $directory;
}

# Returns the name, the process group and the children of each of these processes that has not exited, by its id.
sub read_processes {
    my (%processes, %children);
    for my $pid (@_) {
        my ($name, $parent, $group) = read_proc("$pid/stat") =~ /\((.*)\) [^Z] (\d+) (\d+)/s or next;
        $processes{$pid} = { name => $name, group => $group, children => $children{$pid} //= [] };
        push @{ $children{$parent} }, $pid;
    }
    return \%processes;
}

# Returns these processes, as far as they exist, and their descendants.
sub with_descendants {
    my ($processes, @pids) = @_;
    return map { ($_, with_descendants($processes, @{ $processes->{$_}{children} })) } grep { $processes->{$_} } @pids;
}

sub is_named_su {
    return $_[0]{name} =~ /^(su|runuser)$/;
}

sub is_su {
    return is_named_su($_[0]) && @{ $_[0]{children} };
}

# Any user can set a variable, so only the processes of root count.
sub has_mark {
    my ($pid, $mark) = @_;
    return if read_proc("$pid/status") !~ /^Uid:\s+0\s/m;
    open my $file, '<', "/proc/$pid/environ" or return;
    local $/ = "\0";
    return grep { index($_, $mark) == 0 } <$file>;
}

sub cgroup_of {
    return read_proc("$_[0]/cgroup") =~ /^(?:0:|\d+:name=systemd):(.*)$/m ? $1 : '';
}

# Other sessions stay, because they belong to the application's users, as with sshd.
sub leave_sessions {
    my ($processes, $cgroup, $main, @roots) = @_;
    for my $leader (grep { $_ == $main || is_named_su($processes->{$_}) } with_descendants($processes, $main, @roots)) {
        my $session = cgroup_of($leader);
        my ($parent) = read_proc("$leader/stat") =~ /.*\) \S (\d+)/s;
        next if $session !~ m{/session-[^/]*\.scope$} || $session eq $cgroup || $session eq cgroup_of($parent);
        # logind would never respond to a su that leaves its session before that is complete.
        if (is_named_su($processes->{$leader}) && !is_su($processes->{$leader})) {
            $status = $OPENING_STATUS;
            next;
        }
        # A parent moves before its children, so the second pass finds those that it has started meanwhile.
        move_to($cgroup, with_descendants($processes, $leader));
        move_to($cgroup, with_descendants(read_processes(all_pids()), $leader));
    }
}

# systemd removes the cgroup of a unit as soon as su has left it empty, so this may have to recreate it.
sub move_to {
    my ($cgroup, @pids) = @_;
    for my $hierarchy (grep { -e "$_/cgroup.procs" } map { "/sys/fs/cgroup$_" } '', '/unified', '/systemd') {
        mkdir "$hierarchy$cgroup";
        open my $file, '+<', "$hierarchy$cgroup/cgroup.procs" or next;
        syswrite $file, "$_\n" for @pids;
    }
}

# Returns the processes that a su of the unit has left behind, such as a daemon. The variable XDG_SESSION_DESKTOP from the
# unit's drop-in makes logind record the unit's name for the session, even if su clears the environment.
sub left_by_su {
    my ($processes, $unit) = @_;
    my %is_scope;
    opendir my $directory, $SESSIONS or return;
    # The other entries are pipes, which would block.
    for my $id (grep { /^\w+$/ } readdir $directory) {
        open my $file, '<', "$SESSIONS/$id" or next;
        my %session = map { /^(\w+)=(.*)$/ } <$file>;
        next if $session{DESKTOP} =~ s/\\\\/\\/gr ne $unit || $session{SERVICE} !~ /^(su|runuser)(-l)?$/;
        $is_scope{ $session{SCOPE} } = 1 if !$processes->{ $session{LEADER} };
    }
    return %is_scope ? grep { cgroup_of($_) =~ m{([^/]+)$} && $is_scope{$1} } keys %$processes : ();
}

# Only the variable from the unit's drop-in identifies a su whose parent has exited.
sub fetch_unit {
    my ($processes, $unit, $cgroup, $main, @roots) = @_;
    $cgroup ||= "/system.slice/$unit";
    if (my @orphans = left_by_su($processes, $unit)) {
        move_to($cgroup, @orphans);
        move_to($cgroup, left_by_su(read_processes(all_pids()), $unit));
    }
    push @roots, grep { is_named_su($processes->{$_}) && has_mark($_, "CAROUSEL_SAM_UNIT=$unit\0") } keys %$processes;
    leave_sessions($processes, $cgroup, $main, @roots);
}

sub fetch_all {
    my ($processes) = @_;
    for my $reaper (grep { $processes->{$_}{name} eq 'perl' && has_mark($_, 'CAROUSEL_SAM_REAPER=') } keys %$processes) {
        leave_sessions($processes, cgroup_of($reaper), 0, $reaper);
    }
    my %members;
    push @{ $members{ cgroup_of($_) } }, $_ for keys %$processes;
    for my $properties (split /\n\n/, qx(systemctl show --property=Id,ControlGroup,MainPID,Environment '*.service')) {
        my %unit = $properties =~ /^(\w+)=(.*)$/mg;
        next if $unit{Environment} !~ /\bCAROUSEL_SAM_UNIT=/;
        fetch_unit($processes, @unit{qw(Id ControlGroup MainPID)}, @{ $members{ $unit{ControlGroup} } // [] });
    }
}

if (!caller) {
    @ARGV ? fetch_unit(read_processes(all_pids()), @ARGV) : fetch_all(read_processes(all_pids()));
    exit $status;
}
1;
