package dev.quoin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.Identity;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class JwtTokensTest {
    private static final Path KEYS = Path.of("src", "test", "resources", "keys");

    private final ManualClock clock = new ManualClock();

    @TempDir
    private Path directory;

    static List<String> signedByEtcd() throws IOException {
        return Files.readAllLines(KEYS.resolve("tokens.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    @Test
    void hasAnEtcdTokenForEveryMethod() throws IOException {
        assertThat(signedByEtcd().stream().map(line -> line.substring(0, 5)))
                .containsExactlyInAnyOrderElementsOf(JwtKey.METHODS);
    }

    @ParameterizedTest
    @MethodSource("signedByEtcd")
    void verifiesEtcdsTokensAndItsOwn(String line) throws Exception {
        String[] words = line.split(" ", -1);
        String method = "sign-method=" + words[0];
        String signing = method + ",priv-key=" + KEYS.resolve(words[1] + ".key");
        String verifying = words[1].equals("hmac") ? signing : method + ",pub-key=" + KEYS.resolve(words[1] + ".pub");
        assertThat(owner(open(signing), words[2])).isEqualTo(new Identity("root", 3));
        assertThat(owner(open(verifying), words[2])).isEqualTo(new Identity("root", 3));
        String own = open(signing).sign("zoë", 7);
        assertThat(owner(open(verifying), own)).isEqualTo(new Identity("zoë", 7));
        String forged = words[2].substring(0, words[2].lastIndexOf('.')) + own.substring(own.lastIndexOf('.'));
        assertThat(owner(open(verifying), forged)).isNull();
    }

    @Test
    void readsPkcs1PublicKeysAndShortRsaKeys() throws Exception {
        String both = "priv-key=" + KEYS.resolve("rsa.key") + ",pub-key=" + KEYS.resolve("rsa-pkcs1.pub");
        for (String keys : List.of(both, "priv-key=" + KEYS.resolve("rsa-1024.key"))) {
            String options = "sign-method=RS256," + keys;
            assertThat(owner(open(options), open(options).sign("u", 1))).isEqualTo(new Identity("u", 1));
        }
    }

    @Test
    void refusesUnsignedTokensOtherMethodsAndRubbish() throws Exception {
        Path publicKey = KEYS.resolve("rsa.pub");
        Tokens tokens = open("sign-method=RS256,pub-key=" + publicKey);
        String confused = open("sign-method=HS256,priv-key=" + publicKey).sign("root", 1);
        String otherDigest =
                open("sign-method=RS512,priv-key=" + KEYS.resolve("rsa.key")).sign("root", 1);
        String unsigned =
                "eyJhbGciOiJub25lIn0" + confused.substring(confused.indexOf('.'), confused.lastIndexOf('.') + 1);
        String deep = Base64.getUrlEncoder().encodeToString("[".repeat(10_000).getBytes(UTF_8)) + ".e30.AA";
        for (String token : List.of(confused, otherDigest, unsigned, deep, "", ".", "..", "a.b.c", "bnVsbA.e30.AA")) {
            assertThat(owner(tokens, token)).as(token).isNull();
        }
        assertThatThrownBy(() -> tokens.sign("root", 1)).hasMessageContaining("verify-only key");
    }

    @Test
    void aTokenEndsWithItsTtlAlsoWhenItIsCached() throws Exception {
        Tokens tokens = open("sign-method=HS256,ttl=1m30s,priv-key=" + KEYS.resolve("hmac.key"));
        String token = tokens.sign("u", 1);
        clock.pass(Duration.ofSeconds(89));
        assertThat(tokens.identify(token, 9)).isEqualTo(new Identity("u", 1));
        clock.pass(Duration.ofSeconds(1));
        assertThat(tokens.identify(token, 9)).isNull();
        assertThat(owner(tokens, token)).isNull();
    }

    @Test
    void aReplacedKeyVerifiesForOneMoreTtl() throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), "first");
        String options = "sign-method=HS256,priv-key=" + file;
        Tokens tokens = open(options + ",ttl=1m");
        Tokens unaware = open(options + ",ttl=1m");
        String longLived = open(options + ",ttl=100h").sign("old", 1);
        Files.writeString(file, "second");
        String signedAfter = tokens.sign("new", 1);
        assertThat(owner(open(options), signedAfter)).isNotNull();
        assertThat(owner(unaware, signedAfter)).isNotNull();
        clock.pass(Duration.ofSeconds(59));
        assertThat(owner(tokens, longLived)).isNotNull();
        clock.pass(Duration.ofSeconds(1));
        assertThat(tokens.identify(longLived, 1)).isNull();
        assertThat(owner(tokens, longLived)).isNull();
    }

    @Test
    void onlyTheLastFourReplacedKeysVerify() throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), "first");
        Tokens tokens = open("sign-method=HS256,priv-key=" + file);
        String token = tokens.sign("u", 1);
        for (int replaced = 1; replaced <= 5; replaced++) {
            assertThat(owner(tokens, token)).isNotNull();
            Files.writeString(file, "key" + replaced);
            tokens.reloadKeys();
        }
        assertThat(owner(tokens, token)).isNull();
    }

    @Test
    void refusesAnEd25519SignatureThatCannotBeDecoded() throws Exception {
        Tokens tokens = open("sign-method=EdDSA,priv-key=" + KEYS.resolve("ed.key"));
        String token = tokens.sign("root", 1);
        assertThat(owner(tokens, token.substring(0, token.lastIndexOf('.')) + ".AAAA"))
                .isNull();
    }

    @Test
    void aHalfReplacedPairLeavesTheKeyInPlace() throws Exception {
        Path key = Files.copy(KEYS.resolve("rsa.key"), directory.resolve("key"));
        String verifying = "sign-method=RS256,pub-key=" + KEYS.resolve("rsa.pub");
        Tokens tokens = open(verifying + ",priv-key=" + key);
        Files.copy(KEYS.resolve("rsa-1024.key"), key, StandardCopyOption.REPLACE_EXISTING);
        assertThat(owner(open(verifying), tokens.sign("u", 1))).isNotNull();
        Files.delete(key);
        assertThat(owner(open(verifying), tokens.sign("u", 1))).isNotNull();
    }

    @Test
    void reloadsTheKeyAfterItsFileCouldNotBeRead() throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), "first");
        String options = "sign-method=HS256,priv-key=" + file;
        Tokens tokens = open(options + ",ttl=1m");
        String old = open(options + ",ttl=100h").sign("old", 1);
        tokens.verify(old);

        Files.delete(file);
        tokens.reloadKeys();
        clock.pass(Duration.ofMinutes(1));
        assertThat(tokens.identify(old, 1)).isNotNull();

        Files.writeString(file, "second");
        tokens.reloadKeys();
        clock.pass(Duration.ofMinutes(1));
        assertThat(tokens.identify(old, 1)).isNull();
        assertThat(owner(tokens, open(options).sign("new", 1))).isNotNull();
    }

    @Seeded
    void aDamagedTokenIdentifiesNoOtherUser(long seed) throws Exception {
        Tokens tokens = open("sign-method=HS256,priv-key=" + KEYS.resolve("hmac.key"));
        String valid = tokens.sign("user", 7);
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            String[] parts = valid.split("\\.", -1);
            int part = random.nextInt(parts.length);
            parts[part] = random.nextBoolean()
                    ? new String(Fuzz.mutate(random, parts[part].getBytes(UTF_8)), UTF_8)
                    : Base64.getUrlEncoder()
                            .withoutPadding()
                            .encodeToString(
                                    Fuzz.mutate(random, Base64.getUrlDecoder().decode(parts[part])));
            assertThat(owner(tokens, String.join(".", parts))).isIn(null, new Identity("user", 7));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            opaque                                                      | unknown token type
            jwt                                                         | sign-method must be one of
            jwt,sign-method=none                                        | sign-method must be one of
            jwt,sign-method                                             | not of the form name=value
            jwt,ttl=1s,ttl=2s                                           | given twice
            jwt,sign-method=HS256,ttl=300                               | not a positive duration
            jwt,sign-method=RS256                                       | missing key data
            jwt,sign-method=HS256,pub-key=$/hmac.key                    | missing key data
            jwt,sign-method=RS256,priv-key=$/missing                    | cannot read priv-key
            jwt,sign-method=RS256,priv-key=$/hmac.key                   | no unencrypted PEM block
            jwt,sign-method=RS256,priv-key=$/ed.key                     | no usable RS256 key
            jwt,sign-method=ES256,pub-key=$/es384.pub                   | curve
            jwt,sign-method=RS256,priv-key=$/rsa-1024.key,pub-key=$/rsa.pub | don't match
            """)
    void saysWhatIsWrongWithTheOptions(String flag, String reason) {
        AuthOptions options = new AuthOptions(flag.replace("$", KEYS.toString()), 300, 4, false, "");
        assertThatThrownBy(() -> TokenOptions.open(options, clock))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("--auth-token")
                .hasMessageContaining(reason);
    }

    private Tokens open(String options) throws IOException {
        return TokenOptions.open(new AuthOptions("jwt," + options, 300, 4, false, ""), clock);
    }

    private static Identity owner(Tokens tokens, String token) {
        tokens.verify(token);
        return tokens.identify(token, 0);
    }
}
