package carousel.service.notify.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineIdTest {
    @ParameterizedTest
    @CsvSource({
        "one, 80008aa0046f6e65",
        "one.a-long-domain.example.com, 80008aa0046f6e652e612d6c6f6e672d646f6d61696e2e6578616d706c652e63",
        "a-label-of-exactly-27-bytes.example, 80008aa004612d6c6162656c2d6f662d65786163746c792d32372d6279746573"
    })
    void keepsTheIdsOfEarlierReleasesIfTheFirstLabelFits(String hostName, String id) {
        assertEquals(id, HexFormat.of().formatHex(EngineId.of(hostName)));
    }

    @ParameterizedTest
    @CsvSource({
        "a-label-of-exactly-28-bytes1, 80008aa0058f84fc4d5b156da83f1f83373648ebe1363f7fa2068832dda1e462",
        "a-label-of-exactly-28-bytes2, 80008aa0056bfec8d3ca63ebf70e4f123849b401e34662db5f4879daea616e9d"
    })
    void separatesNamesThatDifferOnlyAfter27Bytes(String hostName, String id) {
        assertEquals(id, HexFormat.of().formatHex(EngineId.of(hostName)));
    }
}
