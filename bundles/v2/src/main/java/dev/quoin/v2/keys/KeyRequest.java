package dev.quoin.v2.keys;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoNumbers;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.Form;
import dev.quoin.v2.http.HttpError;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * A parsed request to {@code /v2/keys}.
 *
 * @param key what permissions are matched against: the key as it is stored, with the trailing slash if one was sent
 */
record KeyRequest(Request request, String key, boolean noValueOnSuccess) {

    /** The directory of the tree that holds the keys. */
    static final String ROOT = "/1";

    /** Checks the parameters in etcd's order, so that a request with two mistakes gets the same error. */
    static KeyRequest parse(Exchange exchange, LongSupplier nowNanos) throws V2Exception {
        Form form = form(exchange);
        String method = exchange.request().method();
        String sent = form.path().substring(KeysHandler.PATH.length());
        String key = clean(sent);
        Request.Builder request = Request.newBuilder()
                .setMethod(method.equals("HEAD") ? "GET" : method)
                .setPathBytes(bytes(ROOT + key))
                .setPrevIndex(index(form, "prevIndex"))
                .setSince(index(form, "waitIndex"))
                .setRecursive(flag(form, "recursive"))
                .setSorted(flag(form, "sorted"))
                .setWait(flag(form, "wait"))
                .setDir(flag(form, "dir"))
                .setQuorum(flag(form, "quorum"))
                .setStream(flag(form, "stream"))
                .setValBytes(bytes(form.value("value")))
                .setPrevValueBytes(bytes(form.value("prevValue")));
        if (request.getWait() && !method.equals("GET")) {
            throw invalid("\"wait\" can only be used with GET requests");
        }
        if ("".equals(form.get("prevValue"))) {
            throw error(201, "PrevValue is Required in POST form", "\"prevValue\" cannot be empty");
        }
        boolean noValue = flag(form, "noValueOnSuccess");
        expiration(form, request, nowNanos);
        String checked = bytes(sent.endsWith("/") ? key + "/" : key).toStringUtf8();
        return new KeyRequest(request.build(), checked, noValue);
    }

    /** As in etcd, a quorum read does not wait. */
    boolean waits() {
        return request.getWait() && !request.getQuorum();
    }

    private static void expiration(Form form, Request.Builder request, LongSupplier nowNanos) throws V2Exception {
        String ttl = form.value("ttl");
        if (!ttl.isEmpty()) {
            long seconds = unsigned(ttl)
                    .orElseThrow(() ->
                            error(202, "The given TTL in POST form is not a number", "invalid value for \"ttl\""));
            request.setExpiration(nowNanos.getAsLong() + seconds * 1_000_000_000L);
        }
        if (form.get("prevExist") != null) {
            request.setPrevExist(bool(form.value("prevExist"), "prevExist"));
        }
        if (form.get("refresh") != null) {
            request.setRefresh(bool(form.value("refresh"), "refresh"));
        }
        if (request.getRefresh() && !form.value("value").isEmpty()) {
            throw error(211, "Value provided on refresh", "A value was provided on a refresh");
        }
        if (request.getRefresh() && ttl.isEmpty()) {
            throw error(212, "A TTL must be provided on refresh", "No TTL value set");
        }
    }

    private static Form form(Exchange exchange) throws V2Exception {
        try {
            return new Form(exchange);
        } catch (HttpError e) {
            throw error(210, "Invalid POST form", e.text());
        }
    }

    /** Without empty names and dots, and never above the root; empty for the root itself. */
    static String clean(String path) {
        if (path.startsWith("/") && !path.endsWith("/") && !path.contains("//") && !path.contains("/.")) {
            return path;
        }
        StringBuilder clean = new StringBuilder(path.length() + 1);
        for (String name : Splitter.on('/').omitEmptyStrings().split(path)) {
            if (name.equals("..")) {
                clean.setLength(Math.max(0, clean.lastIndexOf("/")));
            } else if (!name.equals(".")) {
                clean.append('/').append(name);
            }
        }
        return clean.toString();
    }

    private static long index(Form form, String name) throws V2Exception {
        String text = form.get(name);
        if (text == null) {
            return 0;
        }
        return unsigned(text)
                .orElseThrow(() -> error(
                        203, "The given index in POST form is not a number", "invalid value for \"" + name + "\""));
    }

    private static OptionalLong unsigned(String text) {
        try {
            return text.startsWith("+") ? OptionalLong.empty() : OptionalLong.of(Long.parseUnsignedLong(text));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    private static boolean flag(Form form, String name) throws V2Exception {
        String text = form.get(name);
        return text != null && bool(text, "\"" + name + "\"");
    }

    private static boolean bool(String text, String shownName) throws V2Exception {
        try {
            return GoNumbers.bool(text);
        } catch (FlagValueException e) {
            throw invalid("invalid value for " + shownName);
        }
    }

    private static ByteString bytes(String oneCharacterEach) {
        return ByteString.copyFrom(oneCharacterEach, StandardCharsets.ISO_8859_1);
    }

    private static V2Exception invalid(String cause) {
        return error(209, "Invalid field", cause);
    }

    private static V2Exception error(int code, String message, String cause) {
        return new V2Exception(code, message, cause, 0);
    }
}
