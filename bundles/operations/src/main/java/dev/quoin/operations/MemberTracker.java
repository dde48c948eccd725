package dev.quoin.operations;

import dev.quoin.api.backend.Backends;
import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.deploy.GatedMember;
import dev.quoin.api.operations.MemberState.Figures;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.api.status.MemberProblems;
import dev.quoin.api.status.Problem;
import dev.quoin.api.trial.EngineSwitch;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The current {@link Member}, {@link Backends} and {@link SettingsCheck} services, each of which may be absent. */
final class MemberTracker {
    private static final int STATUS_SECONDS_MAX = 2;
    private static final int QUORUM_SECONDS_MAX = 3;

    private volatile @Nullable Member member;
    private volatile @Nullable GatedMember gated;
    private volatile @Nullable Backends backends;
    private volatile @Nullable EngineSwitch engineSwitch;
    private volatile @Nullable SettingsCheck settings;
    private volatile @Nullable MemberProblems statusProblems;

    void bind(Member arrived) {
        member = arrived;
    }

    void unbind(Member gone) {
        if (member == gone) {
            member = null;
        }
    }

    void bind(GatedMember arrived) {
        gated = arrived;
    }

    void unbind(GatedMember gone) {
        if (gated == gone) {
            gated = null;
        }
    }

    void bind(Backends arrived) {
        backends = arrived;
    }

    void unbind(Backends gone) {
        if (backends == gone) {
            backends = null;
        }
    }

    void bind(EngineSwitch arrived) {
        engineSwitch = arrived;
    }

    void unbind(EngineSwitch gone) {
        if (engineSwitch == gone) {
            engineSwitch = null;
        }
    }

    @Nullable
    EngineSwitch engineSwitch() {
        return engineSwitch;
    }

    void bind(SettingsCheck arrived) {
        settings = arrived;
    }

    void unbind(SettingsCheck gone) {
        if (settings == gone) {
            settings = null;
        }
    }

    void bind(MemberProblems arrived) {
        statusProblems = arrived;
    }

    void unbind(MemberProblems gone) {
        if (statusProblems == gone) {
            statusProblems = null;
        }
    }

    List<Problem> statusProblems() {
        MemberProblems present = statusProblems;
        return present == null ? List.of() : present.problems();
    }

    boolean hasSettings() {
        return settings != null;
    }

    List<String> settingsProblems() {
        SettingsCheck present = settings;
        return present == null ? List.of() : present.problems();
    }

    @Nullable
    Backends backends() {
        return backends;
    }

    List<InstalledBackend> engines() {
        Backends present = backends;
        return present == null ? List.of() : present.list();
    }

    /** Name of the active engine, or the empty string. */
    String engine() {
        return engines().stream()
                .filter(InstalledBackend::active)
                .map(InstalledBackend::name)
                .findFirst()
                .orElse("");
    }

    /** The etcd version that the member announces; empty if there is no member. */
    String version() {
        Member present = member;
        return present == null ? "" : present.announcedVersion();
    }

    /** The member's status; zeros if it does not answer within {@value #STATUS_SECONDS_MAX} s. */
    Figures figures() {
        Member present = member;
        if (present == null) {
            return Figures.NONE;
        }
        CompletableFuture<StatusResponse> answer = new CompletableFuture<>();
        present.maintenance().status(Caller.LOCAL, StatusRequest.getDefaultInstance(), completing(answer));
        try {
            StatusResponse status = answer.get(STATUS_SECONDS_MAX, TimeUnit.SECONDS);
            return new Figures(
                    status.getHeader().getMemberId(),
                    status.getLeader(),
                    status.getRaftTerm(),
                    status.getRaftAppliedIndex(),
                    status.getHeader().getRevision(),
                    status.getDbSize(),
                    status.getDbSizeInUse());
        } catch (ExecutionException | TimeoutException e) {
            return Figures.NONE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Figures.NONE;
        }
    }

    String gateReason() {
        GatedMember present = gated;
        return present == null ? "" : present.gateReason();
    }

    List<FilterState> filters() {
        Member present = member;
        return present == null ? List.of() : present.filters();
    }

    boolean hasCaughtUp() {
        Member present = member;
        return present != null && present.serving();
    }

    /** What a starting member waits for, else the empty string. */
    String waitingFor() {
        Member present = member;
        return present == null ? "" : present.waitingFor();
    }

    /** The engine that the store needs and that is not installed, else the empty string. */
    String missingEngine() {
        Backends present = backends;
        return present == null ? "" : present.missingEngine();
    }

    /** Tries a linearizable read: a member still names a leader for a while after the quorum is lost. */
    boolean hasQuorum() {
        Member present = member;
        if (present == null) {
            return false;
        }
        CompletableFuture<MemberListResponse> answer = new CompletableFuture<>();
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        present.cluster().list(Caller.LOCAL, request, completing(answer));
        try {
            answer.get(QUORUM_SECONDS_MAX, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            // The request was refused, as it is by a learner.
            return present.hasLeader();
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static <T> Reply<T> completing(CompletableFuture<T> answer) {
        return new Reply<>() {
            @Override
            public void done(T response) {
                answer.complete(response);
            }

            @Override
            public void failed(MemberException failure) {
                answer.completeExceptionally(failure);
            }
        };
    }
}
