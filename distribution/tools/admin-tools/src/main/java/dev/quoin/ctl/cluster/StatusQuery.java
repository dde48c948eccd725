package dev.quoin.ctl.cluster;

import dev.quoin.client.Client;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.ctl.MemberHttp;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gets the comparison from the first member that can make it. If none can, it compares the members' releases itself. */
final class StatusQuery implements AutoCloseable {
    private static final int THREADS = 16;
    private static final int REASON_CHARS_MAX = 200;
    private static final Pattern QUOIN = Pattern.compile("(?m)^quoin_server_release\\{release=\"([^\"]+)\"");
    private static final Pattern ETCD = Pattern.compile("(?m)^etcd_server_version\\{server_version=\"([^\"]+)\"");

    private final Client client;
    private final MemberHttp http;
    private final Duration timeout;
    private final Map<String, String> failures = new ConcurrentHashMap<>();
    private final Set<Integer> statuses = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, task -> {
        Thread thread = new Thread(task, "cluster-status");
        thread.setDaemon(true);
        return thread;
    });

    StatusQuery(Client client, MemberHttp http, Duration timeout) {
        this.client = client;
        this.http = http;
        this.timeout = timeout;
    }

    ClusterStatus run() throws CommandException, InterruptedException {
        Optional<ClusterStatus> status =
                askAny(client.endpoints().stream().map(http::url).toList());
        if (status.isPresent()) {
            return status.get();
        } else if (!statuses.contains(404)) {
            throw new CommandException("no member gave a status: " + reasons()
                    + "; check --endpoints and the TLS options, and that the members are running");
        }
        // The endpoints are etcd members or proxies.
        List<Member> members = members();
        status = askAny(members.stream()
                .flatMap(this::urls)
                .filter(url -> !failures.containsKey(url))
                .toList());
        return status.isPresent() ? status.get() : releases(members);
    }

    /** Asks all at once, so that one that hangs costs no time. */
    private Optional<ClusterStatus> askAny(List<String> urls) throws CommandException, InterruptedException {
        if (urls.isEmpty()) {
            return Optional.empty();
        }
        List<Callable<ClusterStatus>> calls = new ArrayList<>();
        for (String url : urls) {
            failures.put(url, "no answer in time (--command-timeout)");
            calls.add(() -> ask(url));
        }
        try {
            return Optional.of(threads.invokeAny(calls, timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            if (statuses.contains(401) || statuses.contains(403)) {
                throw new CommandException(
                        http.loginFailure().isEmpty()
                                ? reasons() + "; pass --user, or a certificate, of a user with the root role"
                                : "cannot log in: " + http.loginFailure(),
                        e);
            }
            return Optional.empty();
        }
    }

    private ClusterStatus ask(String url) throws IOException {
        try {
            MemberHttp.Page page = http.get(url, "/quoin/cluster");
            statuses.add(page.status());
            if (page.status() != 200) {
                String reason = page.body().strip();
                throw new IOException(
                        reason.isEmpty() || reason.length() > REASON_CHARS_MAX
                                ? "HTTP status " + page.status()
                                : reason);
            }
            return ClusterStatus.parse(page.body());
        } catch (IOException | IllegalArgumentException e) {
            failures.put(url, Commands.printable(Commands.message(e)));
            throw e;
        }
    }

    private String reasons() {
        return failures.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue())
                .sorted()
                .collect(Collectors.joining("; "));
    }

    private List<Member> members() throws CommandException {
        try {
            return client
                    .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                    .join()
                    .getMembersList()
                    .stream()
                    .sorted(Comparator.comparing(Member::getName))
                    .toList();
        } catch (CompletionException e) {
            throw new CommandException("cannot list the members: " + Clients.reason(e), e);
        }
    }

    /** A member's client URLs. Credentials that were given for TLS endpoints are not sent in plain text. */
    private Stream<String> urls(Member member) {
        boolean secure = client.endpoints().stream()
                .allMatch(endpoint -> http.url(endpoint).startsWith("https:"));
        return member.getClientURLsList().stream().filter(url -> url.startsWith(secure ? "https:" : "http"));
    }

    private ClusterStatus releases(List<Member> members) throws InterruptedException {
        List<Callable<String>> calls = new ArrayList<>();
        members.forEach(member -> calls.add(() -> release(member)));
        List<Future<String>> answers = threads.invokeAll(calls, timeout.toMillis(), TimeUnit.MILLISECONDS);
        List<ClusterStatus.Member> described = new ArrayList<>();
        List<@Nullable String> releases = new ArrayList<>();
        List<@Nullable String> engines = new ArrayList<>();
        Set<String> distinct = new HashSet<>();
        for (int i = 0; i < members.size(); i++) {
            String release = "";
            String error = "";
            try {
                release = answers.get(i).get();
                distinct.add(release);
            } catch (ExecutionException | CancellationException e) {
                error = "cannot read its metrics: "
                        + (e.getCause() instanceof Exception cause ? Commands.message(cause) : "no answer in time");
            }
            releases.add(release.isEmpty() ? null : release);
            engines.add(release.startsWith("etcd") ? "bbolt" : null);
            Member member = members.get(i);
            String id = Long.toHexString(member.getID());
            List<String> notes = release.startsWith("Quoin")
                    ? List.of("it does not report what it runs; use quoin status and quoin bundles on its machine")
                    : List.of();
            described.add(new ClusterStatus.Member(
                    id, member.getName().isEmpty() ? id : member.getName(), error, List.of(), notes));
        }
        return new ClusterStatus(
                described,
                List.of(
                        new ClusterStatus.Row("member", "release", releases, distinct.size() > 1),
                        new ClusterStatus.Row("member", "engine", engines, false)));
    }

    private String release(Member member) throws IOException {
        String url = urls(member).findFirst().orElseThrow(() -> new IOException("it has no usable client URL"));
        String metrics = http.get(url, "/metrics").body();
        Optional<String> quoin = find(QUOIN, metrics);
        if (quoin.isPresent()) {
            return "Quoin " + quoin.get();
        }
        return "etcd " + find(ETCD, metrics).orElseThrow(() -> new IOException(url + " does not serve them"));
    }

    private static Optional<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst().map(found -> found.group(1));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
