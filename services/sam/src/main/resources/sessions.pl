# Moves the processes of an application back from login sessions, which "su" and "runuser -l" open. In a session, they
# would be outside the cgroup whose end shows that the application has stopped. A shutdown would also signal them all at
# once, and su kills its child 2 s after a signal.
#   sessions.pl CGROUP MAIN PROCESS...   CGROUP is a path as systemd prints it, and MAIN the main process or 0
# The subreaper and stop-order.pl load this file for its functions. Like them, it uses no module.

sub read_proc {
    open my $file, '<', "/proc/$_[0]" or return '';
    sysread $file, my $text, 4096 or return '';
    return $text;
}

# Returns the name, the process group and the children of each process that has not exited, by its id.
sub read_processes {
    my (%processes, %children);
    opendir my $directory, '/proc' or return {};
    for my $pid (grep { /^\d+$/ } readdir $directory) {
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

sub is_su {
    return $_[0]{name} =~ /^(su|runuser)$/ && @{ $_[0]{children} };
}

sub cgroup_of {
    return read_proc("$_[0]/cgroup") =~ /^(?:0:|\d+:name=systemd):(.*)$/m ? $1 : '';
}

# Other sessions stay, because they belong to the application's users, as with sshd.
sub leave_sessions {
    my ($cgroup, $main, @roots) = @_;
    my $processes = read_processes();
    for my $leader (grep { $_ == $main || is_su($processes->{$_}) } with_descendants($processes, $main, @roots)) {
        my $session = cgroup_of($leader);
        my ($parent) = read_proc("$leader/stat") =~ /.*\) \S (\d+)/s;
        next if $session !~ m{/session-[^/]*\.scope$} || $session eq $cgroup || $session eq cgroup_of($parent);
        # A parent moves before its children, so the second pass finds those that it has started meanwhile.
        move_to($cgroup, $_) for with_descendants($processes, $leader);
        move_to($cgroup, $_) for with_descendants(read_processes(), $leader);
    }
}

sub move_to {
    my ($cgroup, $pid) = @_;
    for my $hierarchy ('/sys/fs/cgroup', '/sys/fs/cgroup/unified', '/sys/fs/cgroup/systemd') {
        open my $file, '+<', "$hierarchy$cgroup/cgroup.procs" or next;
        syswrite $file, "$pid\n";
    }
}

leave_sessions(@ARGV) if !caller;
1;
