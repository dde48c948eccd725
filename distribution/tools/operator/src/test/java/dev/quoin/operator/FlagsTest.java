package dev.quoin.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FlagsTest {
    @Test
    void hasTheDefaultsOfCoreosOperator() {
        assertThat(Flags.parse())
                .matches(flags -> flags.createCrd() && !flags.clusterWide() && !flags.version())
                .matches(flags -> flags.listenAddr().equals("0.0.0.0:8080"));
    }

    @Test
    void readsGoSyntax() {
        Flags flags = Flags.parse(
                "--cluster-wide", "-create-crd=false", "-listen-addr", ":90", "-gc-interval=10m", "-chaos-level", "-1");
        assertThat(flags.clusterWide()).isTrue();
        assertThat(flags.createCrd()).isFalse();
        assertThat(flags.socketAddress().getPort()).isEqualTo(90);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -x                   | flag provided but not defined: -x
            -listen-addr         | flag needs an argument: -listen-addr
            -listen-addr=:70000  | expected host:port
            -cluster-wide=yes    | invalid boolean value "yes" for -cluster-wide
            -create-crd false    | write boolean flags as -flag=false
            """)
    void refusesBadArguments(String arguments, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Flags.parse(arguments.split(" ")))
                .withMessageContaining(message);
    }
}
