package carousel.transport.sctp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SctpTransportProviderTest {
    /** Uses the JDK's messages for a missing library and a missing kernel module. */
    @Test
    void explainsHowToEnableSctp() {
        assertEquals(
                "the library libsctp.so.1 is missing; install the package libsctp1",
                SctpTransportProvider.describeMissingSupport(new UnsupportedOperationException(
                        "libsctp.so.1: cannot open shared object file: No such file or directory")));
        assertEquals(
                "the kernel has no SCTP (Protocol not supported); load the module sctp",
                SctpTransportProvider.describeMissingSupport(
                        new UnsupportedOperationException("Protocol not supported")));
    }

    @Test
    void reportsNameAndOverhead() {
        SctpTransportProvider transport = new SctpTransportProvider();
        assertEquals("sctp", transport.name());
        assertEquals(28, transport.overheadBytes());
    }
}
