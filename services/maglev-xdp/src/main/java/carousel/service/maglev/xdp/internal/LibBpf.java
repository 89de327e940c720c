package carousel.service.maglev.xdp.internal;

import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import org.jspecify.annotations.Nullable;

/**
 * Bindings for the required part of libbpf 1.x. On failure a function returns a negative errno, or returns null and
 * sets errno. Successful calls may also set errno, so none declares JNA's {@code LastErrorException}.
 */
final class LibBpf {
    private static boolean loaded;

    private LibBpf() {}

    /**
     * Binds the functions once.
     *
     * @throws LinkageError if libbpf is not installed or JNA cannot load
     */
    static synchronized void load() {
        if (!loaded) {
            LibC.load();
            Native.register(LibBpf.class, "libbpf.so.1");
            // JNA's weak cache of options refers to its own key, which would keep this bundle's classes forever.
            Native.getLibraryOptions(LibBpf.class).values().remove(LibBpf.class);
            libbpf_set_print(null); // otherwise libbpf also prints each error to standard error
            loaded = true;
        }
    }

    static native @Nullable Pointer libbpf_set_print(@Nullable Pointer printer);

    static native int libbpf_num_possible_cpus();

    static native @Nullable Pointer bpf_object__open_mem(Pointer elf, long size, Pointer options);

    static native int bpf_object__load(Pointer object);

    static native void bpf_object__close(Pointer object);

    static native @Nullable Pointer bpf_object__find_map_by_name(Pointer object, String name);

    static native @Nullable Pointer bpf_object__find_program_by_name(Pointer object, String name);

    static native int bpf_program__fd(Pointer program);

    static native int bpf_program__set_log_level(Pointer program, int level);

    static native int bpf_program__set_log_buf(Pointer program, Pointer buffer, long bytes);

    static native int bpf_map__fd(Pointer map);

    static native int bpf_map__set_max_entries(Pointer map, int entries);

    static native int bpf_map__set_pin_path(Pointer map, String path);

    static native int bpf_map__reuse_fd(Pointer map, int descriptor);

    static native int bpf_map_create(int type, String name, int keyBytes, int valueBytes, int entries, Pointer options);

    static native int bpf_map_update_elem(int map, Pointer key, Pointer value, long flags);

    static native int bpf_map_lookup_elem(int map, Pointer key, Pointer value);

    static native int bpf_obj_get(String path);

    static native int bpf_obj_pin(int descriptor, String path);

    static native int bpf_obj_get_info_by_fd(int descriptor, Pointer info, Pointer infoBytes);

    static native int bpf_link_create(int program, int target, int attachType, Pointer options);

    static native int bpf_link_update(int link, int program, @Nullable Pointer options);

    static native int bpf_link_detach(int link);

    static native int bpf_xdp_query_id(int interfaceIndex, int mode, Pointer programId);

    static native int bpf_prog_test_run_opts(int program, Pointer options);

    /** Returns the first bytes of the kernel's description of a program, map or link, such as struct bpf_link_info. */
    static Memory info(int descriptor, int bytes) throws SystemCallException {
        Memory info = Structs.zeroed(bytes);
        check(bpf_obj_get_info_by_fd(descriptor, info, Structs.of(bytes)));
        return info;
    }

    /** Returns the result, or throws if it is a negative errno. */
    static int check(int result) throws SystemCallException {
        if (result < 0) {
            throw LibC.failure(-result);
        }
        return result;
    }

    /** Returns the result, or throws with errno if it is null. */
    static Pointer check(@Nullable Pointer result) throws SystemCallException {
        if (result == null) {
            throw LibC.failure(Native.getLastError());
        }
        return result;
    }
}
