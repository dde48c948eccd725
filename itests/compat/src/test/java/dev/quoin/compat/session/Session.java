package dev.quoin.compat.session;

import com.google.protobuf.Message;
import dev.quoin.compat.Credentials;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Takes the steps of a script with one server; the answers, one a step. */
final class Session implements AutoCloseable {

    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

    /** What etcd's log says of a conf change that it drops, and of a health check that ran out of time. */
    private static final Pattern GIVEN_UP = Pattern.compile("ignoring conf change|/health error; QGET failed");

    private static final int ATTEMPTS_MAX = 10;

    private final Server server;
    private final ManagedChannel channel;
    private final Calls calls;
    private final Credentials credentials = new Credentials("");
    private final Map<String, String> tokens = new HashMap<>(Map.of("nobody", ""));
    private final HttpSteps pages;
    private final Map<String, Stream> streams = new HashMap<>();

    Session(Server server) {
        this(server, server.clientPort());
    }

    /** With gRPC calls sent to another port, such as a proxy's. */
    Session(Server server, int grpcPort) {
        this.server = server;
        this.channel = ManagedChannelBuilder.forAddress("127.0.0.1", grpcPort)
                .usePlaintext()
                .build();
        this.calls = new Calls(ClientInterceptors.intercept(channel, credentials));
        this.pages = new HttpSteps(server.endpoint());
    }

    /** A stream that the script has a name for. */
    private record Stream(MethodDescriptor<Message, Message> method, Conversation<Message> talk) {}

    List<String> take(List<Step> steps) throws IOException, InterruptedException {
        // The cluster decides on its version some time after the start.
        server.awaitAnswer("/version", "\"etcdcluster\":\"" + server.release() + ".0\"");
        List<String> answers = new ArrayList<>();
        for (Step step : steps) {
            answers.add(take(step));
        }
        return answers;
    }

    /**
     * Again where etcd gave up. It answers a conf change before its Raft knows that it was applied, and drops one that
     * comes in between: its client hears nothing, ever. Its health page waits for an entry of the log, but only a second.
     */
    private String take(Step step) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            long before = givenUp();
            String answer = takeOnce(step);
            if (givenUp() == before) {
                return answer;
            }
        }
        throw new AssertionError("the server gave up " + ATTEMPTS_MAX + " times on " + step + "; " + server.tail());
    }

    private long givenUp() throws IOException {
        return GIVEN_UP.matcher(server.log()).results().count();
    }

    private String takeOnce(Step step) throws IOException, InterruptedException {
        // A blank at the end: a request may have no fields.
        String[] words = (step.rest() + " ").split("\\s", 3);
        return switch (step.verb()) {
            case "open", "send", "half", "receive", "close", "reset" -> onStream(step);
            case "repeat" -> calls.repeat(Integer.parseInt(words[0]), words[1], words[2]);
            case "gzip" -> calls.compressed(step.word(), step.tail());
            case "with" -> calls.withHeader(words[0], words[1], words[2]);
            case "login" -> login(words[0], words[1]);
            case "as" -> as(words[0]);
            case "raw" -> calls.raw(step.word(), step.tail());
            case "etcdctl" -> etcdctl(calls.filled(step.rest()));
            case "http" -> pages.ask(step.rest());
            case "await" -> await(step.word(), step.tail());
            case "json" -> pages.post(step.rest());
            case "metrics" -> pages.metrics(step.rest());
            default -> calls.call(step.verb(), step.rest());
        };
    }

    private String login(String user, String password) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        tokens.put(user, AuthGrpc.newBlockingStub(channel).authenticate(request).getToken());
        return as(user);
    }

    private String as(String user) {
        credentials.use(tokens.get(user));
        return "as " + user;
    }

    private String await(String path, String text) throws IOException {
        server.awaitAnswer(path, text);
        return "seen";
    }

    private String onStream(Step step) throws InterruptedException {
        if (step.verb().equals("open")) {
            MethodDescriptor<Message, Message> method = Methods.named(step.tail());
            streams.put(step.word(), new Stream(method, calls.begin(method, CallOptions.DEFAULT, new Metadata())));
            return "open";
        }
        Stream stream = streams.get(step.word());
        if (stream == null) {
            throw new IllegalArgumentException("no such stream: " + step);
        }
        Conversation<Message> talk = stream.talk();
        int expected = Integer.MAX_VALUE;
        switch (step.verb()) {
            case "send" -> {
                talk.send(Methods.request(stream.method(), step.tail()));
                return "sent";
            }
            case "half" -> {
                talk.halfClose();
                return "half closed";
            }
            case "receive" -> expected = Integer.parseInt(step.tail());
            case "close" -> talk.halfClose();
            default -> talk.reset();
        }
        return talk.receive(expected);
    }

    private String etcdctl(String text) throws IOException {
        String[] parts = text.split("\n", 2);
        // A line that is a dot stands for an empty one, as in mail.
        String input = parts.length == 1
                ? ""
                : (parts[1] + "\n").replace("\n.\n", "\n\n").replace("\n.\n", "\n\n");
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(parts[0]);
        while (matcher.find()) {
            words.add(matcher.group(1) == null ? matcher.group(2) : matcher.group(1));
        }
        Output output = server.etcdctlWithInput(input, words.toArray(String[]::new));
        return "exit " + output.status() + "\n" + Normal.text(output.text());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
