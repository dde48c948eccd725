package dev.quoin.itests.support.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/** The JSON API of Google Cloud Storage, and a token endpoint at {@code /token} for service accounts. */
public final class MockGcs extends MockBucket {
    private record Session(String key, String condition, ByteArrayOutputStream content) {}

    private final List<Session> sessions = new ArrayList<>();
    private final Set<Session> finished = new HashSet<>();

    @Override
    public Map<String, String> secret() {
        return Map.of("access-token", "hunter2\n");
    }

    @Override
    public String spec(String typeField, String key) {
        return typeField + ": GCS, gcs: {path: '" + BUCKET + "/" + key + "', gcpSecret: store, endpoint: '" + url()
                + "'}";
    }

    @Override
    protected boolean authorized(Request request) {
        return request.path.equals("/token")
                ? new String(request.body, UTF_8).contains("assertion=")
                : request.header("Authorization").equals("Bearer hunter2");
    }

    @Override
    protected void refuse(Request request) throws IOException {
        json(request, 403, "{\"error\":{\"code\":403,\"message\":\"Access denied.\"}}");
    }

    private static void json(Request request, int status, String text) throws IOException {
        request.reply(status, text, "Content-Type", "application/json; charset=UTF-8");
    }

    @Override
    protected void serve(Request request) throws IOException {
        String key = request.path.replaceFirst("^(/download|/upload)?/storage/v1/b/" + BUCKET + "/o/?", "");
        if (request.path.equals("/token")) {
            json(request, 200, "{\"access_token\":\"hunter2\",\"expires_in\":3600}");
        } else if (request.method.equals("POST")) {
            String name = new String(request.body, UTF_8).replaceFirst(".*\"name\":\"([^\"]*)\".*", "$1");
            sessions.add(new Session(
                    name, request.query.getOrDefault("ifGenerationMatch", ""), new ByteArrayOutputStream()));
            request.reply(
                    200, "", "Location", "http://" + request.header("Host") + "/session?id=" + (sessions.size() - 1));
        } else if (request.method.equals("PUT")) {
            upload(request, sessions.get(Integer.parseInt(request.query.getOrDefault("id", ""))));
        } else if (request.query.containsKey("versions")) {
            listVersions(request);
        } else if (request.query.containsKey("generation")) {
            String id = request.query.get("generation");
            download(request, content(key, it -> Integer.toString(it.id()).equals(id)), "x-goog-generation", id);
        } else if (key.isEmpty()) {
            List<String> page =
                    page(request.query.getOrDefault("prefix", ""), request.query.getOrDefault("pageToken", ""));
            List<String> items =
                    page.stream().map(name -> "{\"name\":\"" + name + "\"}").toList();
            json(
                    request,
                    200,
                    page.isEmpty() ? "{}" : "{\"items\":" + items + ",\"nextPageToken\":\"" + next(page) + "\"}");
        } else if (!objects.containsKey(key)) {
            json(request, 404, "{\"error\":{\"code\":404,\"message\":\"No such object\"}}");
        } else if (request.method.equals("DELETE")) {
            remove(key);
            request.reply(204, "");
        } else {
            download(request, key, "x-goog-generation", version(key));
        }
    }

    /** Serves a chunk of a resumable upload, or a query for its status, which has no body. */
    private void upload(Request request, Session session) throws IOException {
        String range = request.header("Content-Range");
        if (range.startsWith("bytes " + session.content().size() + "-")) {
            session.content().write(request.body);
        }
        int size = session.content().size();
        if (finished.contains(session)) {
            json(request, 200, "{\"generation\":" + tag(session.key()) + "}");
        } else if (!range.endsWith("/" + size)) {
            request.reply(308, "", size == 0 ? new String[0] : new String[] {"Range", "bytes=0-" + (size - 1)});
        } else if (!List.of("", hash(session)).contains(request.header("X-Goog-Hash"))) {
            json(request, 400, "{\"error\":{\"code\":400,\"message\":\"Provided CRC32C doesn't match\"}}");
        } else if (isLocked(session.key())) {
            refuse(request);
        } else if (!session.condition().isEmpty() && !session.condition().equals(version(session.key()))) {
            json(request, 412, "{\"error\":{\"code\":412,\"message\":\"Precondition Failed\"}}");
        } else {
            store(session.key(), session.content().toByteArray());
            finished.add(session);
            json(request, 200, "{\"generation\":" + tag(session.key()) + "}");
        }
    }

    private static String hash(Session session) {
        CRC32C crc = new CRC32C();
        crc.update(session.content().toByteArray());
        return "crc32c="
                + Base64.getEncoder()
                        .encodeToString(ByteBuffer.allocate(4)
                                .putInt((int) crc.getValue())
                                .array());
    }

    private void listVersions(Request request) throws IOException {
        List<Change> page = changes(request, request.query.getOrDefault("pageToken", ""), false);
        List<String> items =
                page.stream().filter(it -> it.content() != null).map(this::item).toList();
        json(request, 200, "{\"items\":" + items + ",\"nextPageToken\":\"" + nextChange(page) + "\"}");
    }

    private String item(Change change) {
        String end = history.stream()
                .skip(change.id())
                .filter(later -> later.key().equals(change.key()))
                .findFirst()
                .map(later -> ",\"timeDeleted\":\"" + later.time() + "\"")
                .orElse("");
        return "{\"name\":\"%s\",\"generation\":\"%s\",\"timeCreated\":\"%s\"%s}"
                .formatted(change.key(), change.id(), change.time(), end);
    }
}
