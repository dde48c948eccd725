package dev.quoin.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.rpc.admin.BundleRequest;
import dev.quoin.rpc.admin.ListBundlesRequest;
import dev.quoin.rpc.admin.ListBundlesResponse;
import dev.quoin.rpc.admin.ListClusterProblemsRequest;
import dev.quoin.rpc.admin.ListClusterProblemsResponse;
import dev.quoin.rpc.admin.ListFiltersRequest;
import dev.quoin.rpc.admin.ListFiltersResponse;
import dev.quoin.rpc.admin.ListProvidersRequest;
import dev.quoin.rpc.admin.ListProvidersResponse;
import dev.quoin.rpc.admin.ListSettingsProblemsRequest;
import dev.quoin.rpc.admin.ListSettingsProblemsResponse;
import dev.quoin.rpc.admin.OperationEvent;
import dev.quoin.rpc.admin.StatusRequest;
import dev.quoin.rpc.admin.StatusResponse;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class GogoCommandsTest {
    private final AdminGrpc.AsyncService admin = new AdminGrpc.AsyncService() {
        @Override
        public void stopBundle(BundleRequest request, StreamObserver<OperationEvent> call) {
            call.onError(Status.FAILED_PRECONDITION
                    .withDescription("no bundle " + request.getName())
                    .asException());
        }

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
            call.onNext(StatusResponse.newBuilder()
                    .setReason("waiting for a leader")
                    .build());
            call.onCompleted();
        }

        @Override
        public void listBundles(ListBundlesRequest request, StreamObserver<ListBundlesResponse> call) {
            call.onNext(ListBundlesResponse.getDefaultInstance());
            call.onCompleted();
        }

        @Override
        public void listSettingsProblems(
                ListSettingsProblemsRequest request, StreamObserver<ListSettingsProblemsResponse> call) {
            call.onNext(ListSettingsProblemsResponse.getDefaultInstance());
            call.onCompleted();
        }

        @Override
        public void listFilters(ListFiltersRequest request, StreamObserver<ListFiltersResponse> call) {
            call.onNext(ListFiltersResponse.getDefaultInstance());
            call.onCompleted();
        }

        @Override
        public void listProviders(ListProvidersRequest request, StreamObserver<ListProvidersResponse> call) {
            call.onNext(ListProvidersResponse.getDefaultInstance());
            call.onCompleted();
        }

        @Override
        public void listClusterProblems(
                ListClusterProblemsRequest request, StreamObserver<ListClusterProblemsResponse> call) {
            call.onNext(ListClusterProblemsResponse.getDefaultInstance());
            call.onCompleted();
        }

        @Override
        public void startBundle(BundleRequest request, StreamObserver<OperationEvent> call) {
            call.onNext(OperationEvent.newBuilder().setOperation("start").build());
            Thread.currentThread().interrupt();
        }
    };
    private final GogoCommands commands = new GogoCommands(admin, new MemberTracker(), "1");

    @Test
    void everySharedCommandIsOfferedAndCompleted() throws NoSuchMethodException {
        CommandLine shared = new LocalCommand(admin).parser();
        assertThat(GogoCommands.NAMES).containsAll(shared.getSubcommands().keySet());
        for (String name : GogoCommands.NAMES) {
            assertThat(GogoCommands.class.getMethod(name, String[].class)).isNotNull();
        }
        NextWords next = new NextWords(NextWordsTest.operations());
        shared.getSubcommands()
                .forEach((name, command) -> assertThat(next.after(List.of("quoin:" + name)))
                        .containsExactlyInAnyOrderElementsOf(
                                command.getSubcommands().keySet()));
    }

    @Test
    void refusalsAndUsageErrorsAreThrown() {
        assertThatThrownBy(() -> commands.bundle(new String[] {"stop", "x"})).hasMessage("no bundle x");
        assertThatThrownBy(() -> commands.bundle(new String[] {"stop"}))
                .hasMessageContaining("Usage: quoin bundle stop");
        assertThatThrownBy(() -> commands.status(new String[] {"now"})).hasMessageContaining("'now'");
        assertThatThrownBy(() -> commands.snapshot(new String[0])).hasMessageContaining("quoin:snapshot FILE");
    }

    @Test
    void statusFailsAScriptOnlyOnRequest() throws Exception {
        commands.status(new String[0]);
        assertThatThrownBy(() -> commands.status(new String[] {"--check"})).hasMessage("the member is not serving");
    }

    @Test
    void anInterruptedCommandLeavesTheOperationRunning() {
        try {
            assertThatThrownBy(() -> commands.bundle(new String[] {"start", "x"}))
                    .hasMessageContaining("The operation continues");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
