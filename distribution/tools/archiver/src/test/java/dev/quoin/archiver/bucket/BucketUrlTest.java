package dev.quoin.archiver.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.store.RefusedException;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BucketUrlTest {

    @ParameterizedTest
    @CsvSource({
        "s3://backups/a, s3, a, ''",
        "gs://backups/etcd/prod/, gs, etcd/prod, ''",
        "s3://backups/a/?endpoint=http://127.0.0.1:9000/, s3, a, http://127.0.0.1:9000",
        "azblob://backups/a?endpoint=https://[::1]/account, azblob, a, https://[::1]/account"
    })
    void namesABucketAndAPath(String text, String scheme, String path, String endpoint) throws IOException {
        assertThat(BucketUrl.parse(text)).contains(new BucketUrl(scheme, "backups", path, endpoint, ""));
        if (!endpoint.isEmpty()) {
            assertThat(BucketUrl.parse(text + "&ca-file=/my ca.pem"))
                    .contains(new BucketUrl(scheme, "backups", path, endpoint, "/my ca.pem"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "/var/lib/s3://x", "s3:archive"})
    void textWithoutASchemeIsADirectory(String text) throws IOException {
        assertThat(BucketUrl.parse(text)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://backups",
                "s3://backups/",
                "s3://backups/a/../b",
                "s3://backups//a",
                "s3://backups/a?region=x",
                "s3://backups/a?endpoint=http://me:hunter2@localhost",
                "ftp://backups/a"
            })
    void anyOtherUrlIsRefusedAndNotQuoted(String text) {
        assertThatThrownBy(() -> BucketUrl.parse(text))
                .isInstanceOf(RefusedException.class)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void azureNamesItsVariables() {
        assertThatThrownBy(() -> AzureStore.ambient("backups", "", Map.of(), BucketConnection.DEFAULT))
                .hasMessageContaining("AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY");
        assertThatThrownBy(() -> AzureStore.ambient(
                        "backups", "", Map.of("AZURE_STORAGE_CONNECTION_STRING", "hunter2"), BucketConnection.DEFAULT))
                .hasMessage("the variables AZURE_STORAGE_* are not valid;"
                        + " check the connection string, or the account's name and key");
    }
}
