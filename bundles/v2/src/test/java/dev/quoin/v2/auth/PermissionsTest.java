package dev.quoin.v2.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.v2.http.HttpError;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PermissionsTest {
    private final Permissions granted = new Permissions(List.of("/exact", "/dir/*"), List.of("/dir/own*"));

    @ParameterizedTest
    @CsvSource({
        "/exact, false, false, true",
        "/exact, false, true, false",
        "/exactly, false, false, false",
        "/exact, true, false, false",
        "/dir/a, false, true, true",
        "/dir, false, false, false",
        "/dir/a, true, false, false",
        "/dir/owner, true, true, true"
    })
    void onlyAPrefixCoversOtherKeysAndRecursion(String key, boolean writes, boolean recursive, boolean allowed) {
        assertThat(granted.allows(key, writes, recursive)).isEqualTo(allowed);
    }

    @Test
    void anEmptyPatternGrantsNothing() {
        assertThat(new Permissions(List.of(""), null).allows("", false, false)).isFalse();
        assertThat(Permissions.NONE.allows("/k", true, false)).isFalse();
    }

    @Test
    void grantsAreSortedAndADuplicateIsRefused() throws HttpError {
        assertThat(granted.grant(new Permissions(List.of("/a"), null)).read())
                .containsExactly("/a", "/dir/*", "/exact");
        assertThatThrownBy(() -> granted.grant(new Permissions(null, List.of("/dir/own*"))))
                .isInstanceOfSatisfying(
                        HttpError.class, e -> assertThat(e.text()).contains("duplicate write permission"));
    }

    @Test
    void revokingRemovesOnlyTheSamePattern() {
        assertThat(granted.revoke(new Permissions(List.of("/exact", "/dir/a"), List.of("/*"))))
                .isEqualTo(new Permissions(List.of("/dir/*"), List.of("/dir/own*")));
    }
}
