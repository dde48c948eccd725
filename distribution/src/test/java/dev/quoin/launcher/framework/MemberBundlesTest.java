package dev.quoin.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

final class MemberBundlesTest {

    @ParameterizedTest
    @CsvSource({
        "proxy, is not among the chosen features, etcd grpc-proxy start",
        "backend.memory, is not among the chosen features, add api-v3",
        "server, no storage engine is installed, add storage-xodus"
    })
    void refusesBundlesThatMakeUpNoMemberAndSaysWhatToAdd(String only, String missing, String remedy)
            throws IOException {
        Settings settings = new Settings(FlagTable.load());
        Refusal refusal = catchThrowableOfType(
                Refusal.class,
                () -> MemberBundles.check(List.of(bundle("dev.quoin." + only)), List.of(), settings, warning -> {}));
        assertThat(refusal.reason()).contains(missing, remedy);
        assertThat(refusal.status()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"enable-pprof, true, profiling", "oidc-issuers, url=issuer, oidc"})
    void warnsOfAFlagWhoseBundleIsMissing(String flag, String value, String feature) throws Exception {
        Settings settings = new Settings(FlagTable.load());
        settings.give(settings.table().get(flag), value);
        List<String> warnings = new ArrayList<>();
        Bundle engine = (Bundle) Proxy.newProxyInstance(
                Bundle.class.getClassLoader(),
                new Class<?>[] {Bundle.class},
                (proxy, method, arguments) -> method.getName().equals("getHeaders")
                        ? FrameworkUtil.asDictionary(Map.of("Import-Package", "dev.quoin.api.backend"))
                        : "com.example.engine");
        List<Bundle> bundles = List.of(bundle("dev.quoin.server"), engine);
        MemberBundles.check(bundles, List.of(Path.of("v2-1.5.0.jar")), settings, warnings::add);
        assertThat(warnings).singleElement().asString().contains("--" + flag, "add the feature " + feature);

        warnings.clear();
        Path jar = Path.of(feature + "-1.5.0.jar").toAbsolutePath();
        MemberBundles.check(bundles, List.of(jar), settings, warnings::add);
        assertThat(warnings).singleElement().asString().endsWith("'quoin bundle install' on " + jar);
    }

    @Test
    void refusesKeysWithoutTheBundleThatEncrypts() throws Refusal {
        Bundle server = bundle("dev.quoin.server");
        Set<String> keys = Set.of("dev.quoin.encryption");
        MemberBundles.checkEncryption(List.of(server), List.of(), Set.of("dev.quoin.member"));
        MemberBundles.checkEncryption(List.of(server, bundle("dev.quoin.encryption")), List.of(), keys);

        Refusal refusal = catchThrowableOfType(
                Refusal.class, () -> MemberBundles.checkEncryption(List.of(server), List.of(), keys));
        assertThat(refusal.reason()).contains("add the feature encryption");
    }

    /** A bundle with a name and no headers. */
    private static Bundle bundle(String name) {
        return (Bundle) Proxy.newProxyInstance(
                Bundle.class.getClassLoader(),
                new Class<?>[] {Bundle.class},
                (proxy, method, arguments) ->
                        method.getName().equals("getHeaders") ? FrameworkUtil.asDictionary(Map.of()) : name);
    }
}
