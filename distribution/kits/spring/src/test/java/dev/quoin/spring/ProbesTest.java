package dev.quoin.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.boot.availability.LivenessState.BROKEN;
import static org.springframework.boot.availability.LivenessState.CORRECT;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import dev.quoin.client.Client;
import dev.quoin.embedded.EmbeddedMember;
import dev.quoin.embedded.MemberBuilder;
import dev.quoin.embedded.MemberException;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.tls.LoopbackCertificate;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmRequest.AlarmAction;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.spring.LeaderWait.Contact;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

/** Liveness, readiness and health of whole applications, since it is {@code SpringApplication} that declares them live and ready. */
@Tag("ci")
class ProbesTest {
    private static final String FEATURES = "quoin.member.features=storage-memory,api-v3,cluster,discovery";

    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    @TempDir
    Path directory;

    @ImportAutoConfiguration({
        QuoinAutoConfiguration.class,
        SslAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class
    })
    static class Application {
        final Map<Class<?>, AvailabilityState> told = new ConcurrentHashMap<>();

        @EventListener
        void onLiveness(AvailabilityChangeEvent<LivenessState> event) {
            told.put(LivenessState.class, event.getState());
        }

        @EventListener
        void onReadiness(AvailabilityChangeEvent<ReadinessState> event) {
            told.put(ReadinessState.class, event.getState());
        }
    }

    @AfterEach
    void closeApplications() {
        started.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void anApplicationsOwnMemberThatFailsDuringTheStartBreaksLiveness() throws IOException {
        try (ServerSocket taken = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress());
                EmbeddedMember member = EmbeddedMember.builder()
                        .dataDirectory(directory.resolve("data"))
                        .features("storage-memory", "api-v3")
                        .clientUrls(url())
                        .peerUrls("http://127.0.0.1:" + taken.getLocalPort())
                        .start()) {
            MemberException cause = member.failure().join();
            ApplicationContext copy = start(application("spring.main.lazy-initialization=true")
                    .initializers(context -> context.getBeanFactory().registerSingleton("member", member)));
            assertStates(copy, BROKEN, REFUSING_TRAFFIC);
            assertThat(availability(copy)
                            .getLastChangeEvent(LivenessState.class)
                            .getSource())
                    .isSameAs(cause);
            await(copy, BROKEN);
            assertDown(copy, String.valueOf(cause.getMessage()));
        }
    }

    @Test
    void aMemberThatDoesNotVoteAfterTheStartTimeoutIsLiveButNotReady() {
        ApplicationContext copy =
                start(unlisted().properties("quoin.member.join=" + url(), "quoin.member.start-timeout=0"));
        assertStates(copy, CORRECT, REFUSING_TRAFFIC);
        await(copy, REFUSING_TRAFFIC);
    }

    @Test
    @Tag("long")
    void aJoiningMemberIsAnsweredOnlyByAClusterThatHasALeaderAndReachesIt() {
        String cluster = url();
        ConfigurableApplicationContext joining =
                start(unlisted().properties("quoin.member.join=" + cluster, "quoin.member.start-timeout=0"));
        awaitContact(joining, "looking for its cluster", Contact.NO_LEADER);
        try (EmbeddedMember first = member("first").clientUrls(cluster).start()) {
            first.ready().join();
            Contacts contacts = contacts(joining);
            assertThat(contacts.of(Set.of("no_leader"), List.of())).isEqualTo(Contact.ANSWERED);
            joining.getBean(EmbeddedMember.class).ready().join();
            await(joining, ACCEPTING_TRAFFIC);
            try (EmbeddedMember hidden = member("hidden")
                    .flags("--initial-advertise-peer-urls=" + url())
                    .join(cluster)
                    .start()) {
                awaitContact(withOwn(hidden), "its promotion", Contact.UNREACHABLE);
            }
        }
        awaitContact(joining, LocalMembers.SILENT, Contact.NO_LEADER);
        await(joining, ACCEPTING_TRAFFIC);
        assertThat(health(joining).getStatus()).isEqualTo(Status.DOWN);
    }

    @Test
    void anApplicationsOwnMemberThatWaitsForTheOtherFoundersHasNoLeader() {
        try (EmbeddedMember member = firstOfThree()) {
            awaitContact(withOwn(member), "waiting for a leader", Contact.NO_LEADER);
        }
    }

    @Test
    @Tag("long")
    void theFirstCopyBecomesReadyWithoutAListSoThatTheOthersAreStarted() {
        ApplicationContext copy;
        try (EmbeddedMember member = firstOfThree()) {
            copy = withOwn(member);
            assertStates(copy, CORRECT, REFUSING_TRAFFIC);
            await(copy, ACCEPTING_TRAFFIC);
            assertDown(copy, "waiting for a leader");
        }
        await(copy, REFUSING_TRAFFIC);
    }

    @Test
    void anAbsentClusterLeavesAnApplicationReadyIfItIsRemoteOrTheCheckIsOff() {
        assertStates(start(application("quoin.endpoints=" + url())), CORRECT, ACCEPTING_TRAFFIC);
        assertStates(
                start(application(
                        "quoin.members=a=http://" + peerAddress(),
                        "quoin.member.name=b",
                        "quoin.readiness.enabled=false")),
                CORRECT,
                ACCEPTING_TRAFFIC);
    }

    @Test
    void bothAlarmsFailHealthButOnlyCorruptionFailsReadiness() {
        // These are the settings of a first copy without the list. The retention auto would disarm NOSPACE.
        ApplicationContext member = start(unlisted()
                .properties(
                        "quoin.member.join=",
                        "quoin.member.replace=true",
                        "quoin.member.flags.auto-compaction-retention=0"));
        ApplicationContext client = start(application(
                "quoin.members=a=http://" + peerAddress(),
                "quoin.member.name=b",
                "quoin.endpoints="
                        + member.getBean(EmbeddedMember.class).clientUrls().get(0)));
        List<ApplicationContext> both = List.of(member, client);
        both.forEach(copy -> await(copy, ACCEPTING_TRAFFIC));

        alarm(member, AlarmAction.ACTIVATE, AlarmType.NOSPACE);
        alarm(member, AlarmAction.ACTIVATE, AlarmType.CORRUPT);
        for (ApplicationContext copy : both) {
            await(copy, REFUSING_TRAFFIC);
            assertDown(copy, "CORRUPT");
        }
        alarm(member, AlarmAction.DEACTIVATE, AlarmType.CORRUPT);
        for (ApplicationContext copy : both) {
            await(copy, ACCEPTING_TRAFFIC);
            assertDown(copy, "NOSPACE");
            assertStates(copy, CORRECT, ACCEPTING_TRAFFIC);
        }
        alarm(member, AlarmAction.DEACTIVATE, AlarmType.NOSPACE);
        both.forEach(copy -> assertThat(health(copy)).isEqualTo(Health.up().build()));

        member.getBean(EmbeddedMember.class).close();
        await(member, REFUSING_TRAFFIC);
        assertStates(member, CORRECT, REFUSING_TRAFFIC);
        assertDown(member, "closed");
    }

    @Test
    @Tag("long")
    void copiesWithOneListAndTlsAreReadyOnlyWithAQuorumAndAlwaysLive() throws IOException {
        LoopbackCertificate files = LoopbackCertificate.create(directory, "all");
        String[] shared = {
            FEATURES,
            "quoin.members=app-0=https://" + peerAddress() + ",app-1=https://" + peerAddress(),
            "quoin.member.data-directory=" + directory + "/${HOSTNAME}",
            "quoin.member.start-timeout=0",
            "quoin.ssl.bundle=all",
            "quoin.member.ssl.bundle=all",
            "quoin.member.peer-ssl.bundle=all",
            "spring.ssl.bundle.pem.all.keystore.certificate="
                    + files.certificate().toUri(),
            "spring.ssl.bundle.pem.all.keystore.private-key=" + files.key().toUri(),
            "spring.ssl.bundle.pem.all.truststore.certificate="
                    + files.certificate().toUri()
        };
        ApplicationContext first = start(application(shared), "--HOSTNAME=app-0.example");
        ApplicationContext client = start(application(shared), "--HOSTNAME=app-2");
        Stream.of(first, client).forEach(copy -> assertStates(copy, CORRECT, REFUSING_TRAFFIC));
        ConfigurableApplicationContext second = start(application(shared), "--HOSTNAME=app-1");
        Stream.of(first, second, client).forEach(copy -> await(copy, ACCEPTING_TRAFFIC));
        client.getBean(Client.class).put("key", "value").join();
        assertThat(directory.resolve("app-2")).doesNotExist();
        assertThat(health(first).getStatus()).isEqualTo(Status.UP);
        assertThat(health(first).getDetails().get("warnings")).asString().contains("cannot lose another voter");

        second.close();
        for (ApplicationContext copy : List.of(first, client)) {
            await(copy, REFUSING_TRAFFIC);
            assertStates(copy, CORRECT, REFUSING_TRAFFIC);
            assertThat(health(copy).getStatus()).isEqualTo(Status.DOWN);
        }
        assertThatThrownBy(() -> start(application(shared), "--HOSTNAME=app-1", "--quoin.member.name=ap-1"))
                .hasStackTraceContaining("holds a member's data");

        ApplicationContext again = start(application(shared), "--HOSTNAME=app-1");
        Stream.of(first, again, client).forEach(copy -> await(copy, ACCEPTING_TRAFFIC));
        assertThat(again.getBean(Client.class).get("key").join()).isPresent();
    }

    @Test
    @Tag("long")
    void aCopyThatIsLeftOutVotesUntilItIsRemovedAndThenStaysAClient() {
        String first = "app-0=http://" + peerAddress();
        String both = "--quoin.members=" + first + ",app-1=http://" + peerAddress();
        String[] shared = {
            FEATURES.replace("memory", "xodus"),
            "quoin.members=" + first,
            "quoin.member.data-directory=" + directory + "/${HOSTNAME}",
            "quoin.member.start-timeout=0"
        };
        ConfigurableApplicationContext staying = start(application(shared), "--HOSTNAME=app-0", both);
        ConfigurableApplicationContext leaving = start(application(shared), "--HOSTNAME=app-1", both);
        Stream.of(staying, leaving).forEach(copy -> await(copy, ACCEPTING_TRAFFIC));

        leaving.close();
        leaving = start(application(shared), "--HOSTNAME=app-1");
        await(leaving, ACCEPTING_TRAFFIC);
        leaving.getBean(Client.class).put("key", "value").join();

        staying.close();
        await(start(application(shared), "--HOSTNAME=app-0"), ACCEPTING_TRAFFIC);
        assertThat(leaving.getBean(EmbeddedMember.class).failure())
                .succeedsWithin(Await.LIMIT)
                .matches(MemberException::isRemoved);
        assertIsAClient(leaving);

        leaving.close();
        assertIsAClient(start(application(shared), "--HOSTNAME=app-1", "--quoin.member.start-timeout=60s"));
    }

    private static void assertIsAClient(ApplicationContext copy) {
        await(copy, ACCEPTING_TRAFFIC);
        assertStates(copy, CORRECT, ACCEPTING_TRAFFIC);
        assertThat(health(copy)).isEqualTo(Health.up().build());
        assertThat(copy.getBean(Client.class).get("key").join()).isPresent();
    }

    private static SpringApplicationBuilder application(String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(properties);
    }

    private SpringApplicationBuilder unlisted() {
        return application(
                FEATURES,
                "quoin.member.name=a",
                "quoin.member.data-directory=" + directory.resolve("data"),
                "quoin.member.client-urls=" + url(),
                "quoin.member.peer-urls=" + url());
    }

    private MemberBuilder member(String name) {
        return EmbeddedMember.builder()
                .name(name)
                .dataDirectory(directory.resolve(name))
                .features("storage-memory", "api-v3", "cluster", "discovery")
                .clientUrls(url())
                .peerUrls(url());
    }

    private EmbeddedMember firstOfThree() {
        String own = url();
        return member("a")
                .peerUrls(own)
                .initialCluster("a=" + own + ",b=" + url() + ",c=" + url())
                .start();
    }

    private ApplicationContext withOwn(EmbeddedMember member) {
        return start(
                application().initializers(context -> context.getBeanFactory().registerSingleton("member", member)));
    }

    private static Contacts contacts(ApplicationContext copy) {
        return new Contacts(copy.getBean(QuoinProperties.class).member(), () -> copy.getBean(ClientSettings.class));
    }

    /** Waits for a problem of a real member, whose code the starter must know. */
    private static void awaitContact(ApplicationContext copy, String words, Contact contact) {
        LocalMembers members = copy.getBean(LocalMembers.class);
        AtomicReference<Map<String, String>> problem = new AtomicReference<>(Map.of());
        Await.until(Await.LIMIT, () -> words + " in: " + problem, () -> {
            problem.set(Checks.firstProblems(members.checkReadiness()));
            return problem.toString().contains(words);
        });
        assertThat(contacts(copy).of(Objects.requireNonNull(problem.get()).keySet(), members.clientUrls()))
                .isEqualTo(contact);
    }

    private ConfigurableApplicationContext start(SpringApplicationBuilder application, String... arguments) {
        ConfigurableApplicationContext context = application.run(arguments);
        started.add(context);
        return context;
    }

    private static String url() {
        return "http://127.0.0.1:" + Ports.free();
    }

    private static String peerAddress() {
        return "127.0.0.1:" + Ports.freeWithPortBelow();
    }

    private static void alarm(ApplicationContext copy, AlarmAction action, AlarmType type) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(action)
                .setAlarm(type)
                .setMemberID(1)
                .build();
        copy.getBean(Client.class)
                .call(MaintenanceGrpc.getAlarmMethod(), request)
                .join();
    }

    private static ApplicationAvailability availability(ApplicationContext copy) {
        return copy.getBean(ApplicationAvailability.class);
    }

    private static Health health(ApplicationContext copy) {
        return copy.getBean(HealthIndicator.class).health();
    }

    /** Waits until both the probes and the application's listeners have a state. */
    private static void await(ApplicationContext copy, AvailabilityState state) {
        Await.until(
                Await.LIMIT,
                () -> state + ", with the health " + health(copy),
                () -> state.equals(availability(copy).getState(state.getClass()))
                        && copy.getBean(Application.class).told.containsValue(state));
    }

    private static void assertStates(ApplicationContext copy, LivenessState liveness, ReadinessState readiness) {
        assertThat(availability(copy).getLivenessState()).isEqualTo(liveness);
        assertThat(availability(copy).getReadinessState()).isEqualTo(readiness);
    }

    private static void assertDown(ApplicationContext copy, String reason) {
        Health health = health(copy);
        assertThat(health.getStatus()).isEqualTo(Status.DOWN);
        assertThat(health.getDetails().toString()).contains(reason);
    }
}
