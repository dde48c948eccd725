package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The real etcd and Quoin, which get the same requests and must give the same responses. */
final class Pair implements AutoCloseable {

    private static final int DIFFERENCES_MAX = 10;
    private static final Pattern INDEX = Pattern.compile("\\$I(?:-(-?\\d+))?(?!D)");
    private static final Pattern TTL = Pattern.compile(",\"ttl\":(-?\\d+)");
    private static final Set<String> UNCOMPARED = Set.of("date", "content-length", "transfer-encoding", "connection");
    private static final Set<String> PRESENT_ONLY = Set.of("x-raft-index", "x-raft-term", "x-etcd-cluster-id");

    final Side etcd;
    final Side quoin;

    Pair(Path directory, String... options) throws IOException {
        this(Release.INSTALLED, directory, options);
    }

    Pair(Release release, Path directory, String... options) throws IOException {
        boolean onV3 = String.join(" ", options).contains("v2v3");
        Server real = Server.launch(Kind.ETCD, release, directory.resolve("etcd"), Map.of(), options);
        Server ours = Server.of(Kind.QUOIN, directory.resolve("quoin"))
                .alwaysEmbedded()
                .at(release)
                .launch(options);
        try {
            etcd = new Side(real, onV3);
            quoin = new Side(ours, onV3);
        } catch (IOException | RuntimeException | AssertionError e) {
            real.close();
            ours.close();
            throw e;
        }
    }

    static List<String> script(String name) throws IOException {
        try (InputStream in = Pair.class.getResourceAsStream("/v2/" + name)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    /** Runs lines on both; describes each line whose results differ. */
    List<String> differences(List<String> lines) throws IOException {
        List<String> differences = new ArrayList<>();
        for (String line : lines) {
            String expected = etcd.run(line);
            String actual = quoin.run(line);
            if (!expected.equals(actual) && differences.size() < DIFFERENCES_MAX) {
                differences.add("\n" + line + "\n etcd:  " + expected + "\n Quoin: " + actual);
            }
        }
        etcd.closeWatches();
        quoin.closeWatches();
        return differences;
    }

    @Override
    public void close() throws IOException {
        etcd.server.close();
        quoin.server.close();
    }

    /** One of the two. */
    static final class Side {
        final Server server;
        final V2Client client;
        private final Map<String, Call> watches = new HashMap<>();
        private final String id;
        private final String peerUrl;
        private long index;

        /** With v2 on v3, etcd's {@code /health}, {@code /version} and {@code /v2/members} do not work. */
        Side(Server server, boolean onV3) throws IOException {
            this.server = server;
            server.awaitAnswer("/v2/keys", "\"action\"");
            this.client = onV3 ? new V2Client(server.clientPort(), "") : V2Client.of(server);
            Matcher member = Pattern.compile("(\\w+), started, [^,]*, ([^,]*),")
                    .matcher(server.etcdctl("member", "list").text());
            assertThat(member.find()).isTrue();
            this.id = member.group(1);
            this.peerUrl = member.group(2);
        }

        private String run(String line) throws IOException {
            String filled = INDEX.matcher(line)
                    .replaceAll(at -> Long.toString(index - (at.group(1) == null ? 0 : Long.parseLong(at.group(1)))))
                    .replace("$ID", id)
                    .replace("$PEER", peerUrl);
            String credentials = filled.startsWith("as ") ? filled.split(" ", 3)[1] : "";
            String[] words = (credentials.isEmpty() ? filled : filled.split(" ", 3)[2]).split(" ", 3);
            if (words[0].equals("next")) {
                return normal(Objects.requireNonNull(watches.get(words[1])).nextLine(), true);
            }
            if (words[0].equals("wait")) {
                Call watch = client.open(words[2]);
                watches.put(words[1], watch);
                return head(watch);
            }
            try (Call call =
                    new Call(client.port(), credentials, words[0], words[1], words.length > 2 ? words[2] : "")) {
                index = Math.max(index, call.index());
                return head(call) + " " + normal(call.body(), line.contains("sorted=true"));
            }
        }

        private static String head(Call call) {
            Map<String, String> headers = new TreeMap<>(call.headers);
            headers.keySet().removeAll(UNCOMPARED);
            // The endpoint's own headers are not v2's.
            headers.keySet().removeIf(name -> name.startsWith("access-control-"));
            if (call.status == 301) {
                headers.remove("content-type");
            }
            PRESENT_ONLY.forEach(name -> headers.computeIfPresent(name, (same, value) -> "*"));
            return call.status + " " + headers;
        }

        /** Without what depends on the time or the member, and with unsorted listings sorted. */
        String normal(String body, boolean ordered) {
            String timeless = TTL.matcher(body)
                    .replaceAll(ttl -> {
                        long seconds = Long.parseLong(ttl.group(1));
                        return seconds < 10 ? "" : ",\"ttl\":" + (seconds + 999) / 1000 * 1000;
                    })
                    .replaceAll("\"expiration\":\"[-\\d]{10}T[:\\d]{8}(\\.\\d*[1-9])?Z\"", "\"expiration\":\"*\"")
                    .replace(id, "ID")
                    .replace(peerUrl, "PEER")
                    .replace(server.endpoint(), "CLIENT");
            return ordered || !timeless.contains("\"nodes\":")
                    ? timeless
                    : sorted(JsonParser.parseString(timeless).getAsJsonObject().getAsJsonObject("node"))
                            .toString();
        }

        private static JsonObject sorted(JsonObject node) {
            if (node.has("nodes")) {
                List<JsonElement> children = node.getAsJsonArray("nodes").asList();
                children.forEach(child -> sorted(child.getAsJsonObject()));
                children.sort(Comparator.comparing(JsonElement::toString));
            }
            return node;
        }

        private void closeWatches() throws IOException {
            for (Call watch : watches.values()) {
                watch.close();
            }
            watches.clear();
        }
    }
}
