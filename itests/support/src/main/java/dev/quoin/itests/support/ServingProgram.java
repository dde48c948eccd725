package dev.quoin.itests.support;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.stream.Stream;

/** A program that serves etcd's clients, and the requests to it over HTTP and by the real {@code etcdctl}. */
public abstract class ServingProgram extends Program {

    /** The client URL. */
    public abstract String endpoint();

    /** Waits until a page of the client port contains a text. */
    public final void awaitAnswer(String path, String text) {
        await(
                text + " in " + path,
                () -> Http.tryGet(endpoint() + path)
                        .filter(page -> page.contains(text))
                        .isPresent());
    }

    /** The body of a page of the client port; empty if there is no answer. */
    public final String page(String path) {
        return Http.tryGet(endpoint() + path).orElse("");
    }

    /** Calls the JSON gateway, and returns the body of a successful response. */
    public final String post(String path, String json) throws IOException {
        HttpResponse<String> response = Http.send("POST", endpoint() + path, json, "Content-Type", "application/json");
        if (response.statusCode() != 200) {
            throw new IOException(path + " " + json + ": " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    /** Runs the real {@code etcdctl} against it. */
    public final Output etcdctl(String... arguments) throws IOException {
        return etcdctlWithInput("", arguments);
    }

    public final Output etcdctlWithInput(String input, String... arguments) throws IOException {
        return Etcdctl.run(input, after(arguments, "--endpoints=" + endpoint()));
    }

    /** Runs a command of the real {@code etcdctl} that must succeed, and returns its output. */
    public final String print(String... arguments) throws IOException {
        return Etcdctl.print(
                after(arguments, "--endpoints=" + endpoint(), "--command-timeout=60s", "--dial-timeout=60s"));
    }

    /** As {@link #print}, but the command may fail. */
    public final String tryPrint(String... arguments) throws IOException {
        return etcdctl(after(arguments, "--command-timeout=60s", "--dial-timeout=60s"))
                .text();
    }

    static String[] after(String[] arguments, String... first) {
        return Stream.concat(Stream.of(first), Stream.of(arguments)).toArray(String[]::new);
    }
}
