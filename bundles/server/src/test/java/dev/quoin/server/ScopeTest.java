package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.server.V2Reply;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.CarelessException;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.server.dispatch.Dispatcher;
import dev.quoin.server.dispatch.Scope;
import dev.quoin.server.dispatch.ScopedV2;
import dev.quoin.server.dispatch.ScopedWatches;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.http.Versions;
import dev.quoin.server.membership.EtcdRelease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A whole member as another bundle calls it. */
@Timeout(60)
final class ScopeTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final Request V2_WATCH =
            Request.newBuilder().setPath("/1/k").setStream(true).build();

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new ArrayList<>();
    private final MemberStatus status = new MemberStatus(Flags.options(Map.of()));
    private final Scope scope = new Scope(status, "com.example");
    private final Dispatcher requests = new Dispatcher(scope);
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        members.forEach(WiredMember::close);
    }

    @Test
    void aMemberThatHasNotAppliedItsOwnEntryServesNoClient() throws Exception {
        String cluster = "a=http://a:1,b=http://b:1";
        WiredMember first = start("a", cluster);
        status.identified(EtcdRelease.V3_4, "3.4.0");
        status.started(first.member);
        assertThat(status.versions()).contains(new Versions("3.4.23", "3.4.0", ""));

        FutureReply<WatchCreateRequest> watch = new FutureReply<>();
        new ScopedWatches(scope).authorize(Caller.ANONYMOUS, WatchCreateRequest.getDefaultInstance(), watch);
        FutureReply<StatusResponse> ofClient = new FutureReply<>();
        requests.status(Caller.ANONYMOUS, StatusRequest.getDefaultInstance(), ofClient);
        for (FutureReply<?> refused : List.of(serializableRead(), watch, ofClient)) {
            assertThatThrownBy(refused::get).hasMessageContaining("server stopped: the member is starting: ");
        }
        assertThat(ScopedV2.of(scope)).isEmpty();
        assertThat(requests.enabled()).as("authentication, while unknown").isTrue();
        FutureReply<StatusResponse> local = new FutureReply<>();
        requests.status(Caller.LOCAL, StatusRequest.getDefaultInstance(), local);
        assertThat(local.get().getLeader()).isZero();

        start("b", cluster);
        first.ready.get();
        assertThat(status.waitingFor()).isEmpty();
        assertThat(serializableRead().get().getCount()).isZero();
    }

    @Test
    void aStoppingMemberRefusesAWatchAsRetriableAndKeepsItsHeader() throws Exception {
        long revision = serve().putAndWait("k", "v");
        status.step(null);
        status.stopping();
        FutureReply<WatchCreateRequest> watch = new FutureReply<>();
        new ScopedWatches(scope).authorize(Caller.ANONYMOUS, WatchCreateRequest.getDefaultInstance(), watch);
        assertThatThrownBy(watch::get).hasMessageEndingWith(EtcdError.STOPPED.text());
        status.closed();
        assertThat(status.header().getRevision()).isEqualTo(revision);
    }

    @Test
    void aWatcherThatThrowsEndsItsOwnStream() throws Exception {
        WiredMember member = serve();
        watch("broken", true);
        watch("sound", false);
        member.putAndWait("k", "1");
        assertThat(List.of(events.take(), events.take())).containsExactlyInAnyOrder("broken stopped", "sound event");
        member.putAndWait("k", "2");
        assertThat(events.take()).isEqualTo("sound event");
        assertThat(member.fatal).isNotDone();
    }

    @Test
    void aCallbackWhoseExceptionCannotBePrintedEndsItsOwnCall() throws Exception {
        WiredMember member = serve();
        Reply<PutResponse> careless = new Broken<>() {
            @Override
            public void done(PutResponse response) {
                throw CarelessException.raise();
            }
        };
        Scope printing = new Scope(status, failure -> events.add(failure.toString()));
        new Dispatcher(printing)
                .put(Caller.ANONYMOUS, PutRequest.newBuilder().setKey(KEY).build(), careless);
        assertThat(events.take()).contains("CarelessException cannot be printed");
        assertThat(events.take()).isEqualTo("failed INTERNAL");
        member.putAndWait("k", "after");
        assertThat(member.fatal).isNotDone();
    }

    @Test
    void aReplyThatThrowsEndsItsOwnCall() throws Exception {
        WiredMember member = serve();
        requests.put(Caller.ANONYMOUS, PutRequest.newBuilder().setKey(KEY).build(), new Broken<PutResponse>());
        assertThat(events.take()).isEqualTo("failed INTERNAL");
        member.putAndWait("k", "after");
        assertThat(member.fatal).isNotDone();
    }

    @Test
    void aV2WatcherAndAV2ReplyThatThrowEndTheirOwnCalls() throws Exception {
        WiredMember member = serve();
        var v2 = ScopedV2.of(scope).orElseThrow();
        v2.watch(V2_WATCH, new BrokenV2Watcher());
        v2.execute(Request.newBuilder().setMethod("PUT").setPath("/1/k").build(), new BrokenV2Reply());
        assertThat(List.of(events.take(), events.take())).containsExactlyInAnyOrder("v2 ended", "failed INTERNAL");
        member.putAndWait("k", "after");
        assertThat(member.fatal).isNotDone();
    }

    @Test
    void watchesEndWithTheirScopeAndNoneIsOpenedAfterwards() throws Exception {
        WiredMember member = serve();
        var v2 = ScopedV2.of(scope).orElseThrow();
        watch("open", false);
        v2.watch(V2_WATCH, new BrokenV2Watcher());
        scope.close();
        assertThat(events).containsExactly("open stopped", "v2 ended");
        events.clear();

        assertThatThrownBy(() -> watch("late", false)).hasMessage(EtcdError.STOPPED.text());
        assertThatThrownBy(() -> v2.watch(V2_WATCH, new BrokenV2Watcher())).hasMessage(EtcdError.STOPPED.text());
        member.putAndWait("k", "1");
        member.putAndWait("k", "2");
        assertThat(events).isEmpty();
    }

    private WiredMember start(String name, String cluster) throws Exception {
        WiredMember member = WiredMember.start(new CrashableDisk(), network, WiredMember.settings(name, cluster));
        members.add(member);
        return member;
    }

    private WiredMember serve() throws Exception {
        WiredMember member = start("a", "a=http://a:1");
        status.started(member.member);
        member.ready.get();
        return member;
    }

    private FutureReply<RangeResponse> serializableRead() {
        FutureReply<RangeResponse> reply = new FutureReply<>();
        requests.range(
                Caller.ANONYMOUS,
                RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build(),
                reply);
        return reply;
    }

    private void watch(String name, boolean broken) throws Exception {
        WatchListener listener = new WatchListener() {
            @Override
            public boolean offer(long watchId, WatchEvents batch) {
                if (broken) {
                    throw new NoClassDefFoundError("gone");
                }
                return events.add(name + " event");
            }

            @Override
            public void compacted(long watchId, long compactRevision) {}
        };
        new ScopedWatches(scope)
                .open(listener, () -> events.add(name + " stopped"))
                .create(new WatchSpec(0, KEY, null, 0, false, false, false));
    }

    private class Broken<T> implements Reply<T> {
        @Override
        public void done(T response) {
            throw new NoClassDefFoundError("gone");
        }

        @Override
        public void failed(MemberException failure) {
            events.add("failed " + failure.code());
            throw new IllegalStateException("also broken");
        }
    }

    private final class BrokenV2Reply extends Broken<V2Event> implements V2Reply {
        @Override
        public void refused(V2Exception error) {}
    }

    private final class BrokenV2Watcher implements V2Watcher {
        @Override
        public void started(long index) {}

        @Override
        public void changed(V2Event event) {
            throw new NoClassDefFoundError("gone");
        }

        @Override
        public void ended() {
            events.add("v2 ended");
        }
    }
}
