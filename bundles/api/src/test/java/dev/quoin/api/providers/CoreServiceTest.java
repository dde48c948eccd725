package dev.quoin.api.providers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CoreServiceTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | dev.quoin.api.auth                                   | ''
            true  | org.slf4j, dev.quoin.api.wal;version="[1.0,2)"       | ''
            false | dev.quoin.api.authenticator;version="[1.0,2)"        | ''
            false | com.example.dev.quoin.api.wal                        | ''
            true  | ''                                                   | osgi.service;objectClass:List<String>="a.B,dev.quoin.api.env.Disk"
            false | dev.quoin.api.env                                    | osgi.service;objectClass="dev.quoin.api.env.DiskGauge"
            false | dev.quoin.api.auth                                   | osgi.service;objectClass=a.B;uses:="dev.quoin.api.auth"
            """)
    void judgesAManifestByWholeNames(boolean mayProvide, String imports, String capabilities) {
        Map<String, String> manifest = Map.of("Import-Package", imports, "Provide-Capability", capabilities);
        assertThat(CoreService.mayBeProvidedBy(manifest::get)).isEqualTo(mayProvide);
    }
}
