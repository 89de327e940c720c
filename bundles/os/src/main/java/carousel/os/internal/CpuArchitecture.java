package carousel.os.internal;

import java.util.Set;

/**
 * The supported CPU architectures, by their {@code os.arch} names. The Linux constants that this bundle uses are the
 * same on all of them, except for {@code O_NOFOLLOW}.
 */
final class CpuArchitecture {
    private static final String ARM = "aarch64";

    /** The architectures that use the kernel's generic constants ({@code asm-generic}), as x86-64 does. */
    private static final Set<String> COMMON = Set.of("amd64", "x86_64", "riscv64", "loongarch64", "s390x");

    private CpuArchitecture() {}

    static String name() {
        return System.getProperty("os.arch", "");
    }

    static boolean isSupported(String name) {
        return name.equals(ARM) || COMMON.contains(name);
    }

    /**
     * Returns the value of {@code O_NOFOLLOW} for open(2). It differs on Arm, where the generic value means another
     * flag, so that open(2) would follow symbolic links.
     */
    static int noFollow(String name) {
        return name.equals(ARM) ? 0x8000 : 0x20000;
    }
}
