package io.whorl.backup.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.backup.bucket.BackupEntry;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiryTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31",
                "2030/01/31",
                " 2030-01-31 0:00 ",
                "2030-01-31T00:00:00",
                "2030-01-31 00:00:00.000 UTC",
                "2030-01-30T24:00:00Z",
                "2030-01-31T05:30+0530",
                "2030-01-30 19:00:00-05",
                "2030-01-31T01:00+01:00[Europe/Berlin]",
                "1896048000",
                "1896048000.0"
            })
    void reads_dates_times_and_seconds(String text) {
        assertThat(Instant.ofEpochMilli(ExpiryText.parse(text.getBytes(UTF_8)))).isEqualTo("2030-01-31T00:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "NULL", "\\N"})
    void null_means_the_default_of_the_bucket(String text) {
        assertThat(ExpiryText.parse(text.getBytes(UTF_8))).isEqualTo(BackupEntry.BUCKET_DEFAULT_EXPIRY);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "01/02/2030",
                "2030-02-30",
                "20300131",
                "47514",
                "3600",
                "900.5",
                "0",
                "1896048000000",
                "-1",
                "1.9E+09"
            })
    void rejects_what_is_invalid_or_ambiguous(String text) {
        assertThatThrownBy(() -> ExpiryText.parse(text.getBytes(UTF_8)))
                .hasMessageContaining("'" + text + "' is not a valid expiry");
    }
}
