package dev.quoin.operations.admin;

import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.operations.Step;
import dev.quoin.api.status.Problem;
import dev.quoin.rpc.admin.BundleRequest;
import dev.quoin.rpc.admin.CancelRequest;
import dev.quoin.rpc.admin.CancelResponse;
import dev.quoin.rpc.admin.DefragmentRequest;
import dev.quoin.rpc.admin.FollowRequest;
import dev.quoin.rpc.admin.InstallBundlesRequest;
import dev.quoin.rpc.admin.ListBackendsRequest;
import dev.quoin.rpc.admin.ListBackendsResponse;
import dev.quoin.rpc.admin.ListBundlesRequest;
import dev.quoin.rpc.admin.ListBundlesResponse;
import dev.quoin.rpc.admin.ListClusterProblemsRequest;
import dev.quoin.rpc.admin.ListClusterProblemsResponse;
import dev.quoin.rpc.admin.ListFeaturesRequest;
import dev.quoin.rpc.admin.ListFeaturesResponse;
import dev.quoin.rpc.admin.ListFiltersRequest;
import dev.quoin.rpc.admin.ListFiltersResponse;
import dev.quoin.rpc.admin.ListProvidersRequest;
import dev.quoin.rpc.admin.ListProvidersResponse;
import dev.quoin.rpc.admin.ListSettingsProblemsRequest;
import dev.quoin.rpc.admin.ListSettingsProblemsResponse;
import dev.quoin.rpc.admin.OperationEvent;
import dev.quoin.rpc.admin.RewriteRequest;
import dev.quoin.rpc.admin.StatusRequest;
import dev.quoin.rpc.admin.StatusResponse;
import dev.quoin.rpc.admin.SwitchBackendRequest;
import dev.quoin.rpc.admin.UpdateBundleRequest;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Hands calls to {@link Operations}. Refusals are FAILED_PRECONDITION, with the advice in a line of its own. */
public final class AdminService extends AdminGrpc.AdminImplBase {
    private final Operations operations;

    public AdminService(Operations operations) {
        this.operations = operations;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
        StatusResponse.Builder status = Messages.status(operations.member());
        operations
                .latest()
                .map(Operation::step)
                .filter(step -> !step.isLast())
                .ifPresent(step -> status.setOperation(Messages.event(step)));
        answer(observer, status.build());
    }

    @Override
    public void listFilters(ListFiltersRequest request, StreamObserver<ListFiltersResponse> observer) {
        ListFiltersResponse.Builder response = ListFiltersResponse.newBuilder();
        operations.filters().forEach(filter -> response.addFilters(Messages.filter(filter)));
        answer(observer, response.build());
    }

    @Override
    public void listProviders(ListProvidersRequest request, StreamObserver<ListProvidersResponse> observer) {
        ListProvidersResponse.Builder response =
                ListProvidersResponse.newBuilder().addAllNotes(operations.providerNotes());

        List<String> updated = operations.bundles(false).stream()
                .filter(BundleState::updated)
                .map(BundleState::name)
                .toList();
        operations
                .providers()
                .forEach(provider ->
                        response.addProviders(Messages.provider(provider, updated.contains(provider.bundle()))));
        answer(observer, response.build());
    }

    @Override
    public void listBundles(ListBundlesRequest request, StreamObserver<ListBundlesResponse> observer) {
        ListBundlesResponse.Builder response = ListBundlesResponse.newBuilder();
        Set<String> failed = operations.failedComponents().keySet();
        operations
                .bundles(request.getAll())
                .forEach(state -> response.addBundles(
                        failed.contains(state.name())
                                ? Messages.bundle(state).toBuilder()
                                        .setState("failed")
                                        .build()
                                : Messages.bundle(state)));
        answer(observer, response.build());
    }

    @Override
    public void listBackends(ListBackendsRequest request, StreamObserver<ListBackendsResponse> observer) {
        ListBackendsResponse.Builder response = ListBackendsResponse.newBuilder();
        operations.backends().forEach(engine -> response.addBackends(Messages.backend(engine)));
        answer(observer, response.build());
    }

    @Override
    public void listFeatures(ListFeaturesRequest request, StreamObserver<ListFeaturesResponse> observer) {
        ListFeaturesResponse.Builder response = ListFeaturesResponse.newBuilder();
        operations.features().forEach(state -> response.addFeatures(Messages.feature(state)));
        answer(observer, response.build());
    }

    @Override
    public void startBundle(BundleRequest request, StreamObserver<OperationEvent> observer) {
        follow(observer, () -> operations.start(request.getName()));
    }

    @Override
    public void stopBundle(BundleRequest request, StreamObserver<OperationEvent> observer) {
        follow(observer, () -> operations.stop(request.getName()));
    }

    @Override
    public void updateBundle(UpdateBundleRequest request, StreamObserver<OperationEvent> observer) {
        Path file = request.getFile().isEmpty() ? null : Path.of(request.getFile());
        follow(observer, () -> operations.update(request.getName(), file));
    }

    @Override
    public void revertBundle(BundleRequest request, StreamObserver<OperationEvent> observer) {
        follow(observer, () -> operations.revert(request.getName()));
    }

    @Override
    public void installBundles(InstallBundlesRequest request, StreamObserver<OperationEvent> observer) {
        follow(
                observer,
                () -> operations.install(
                        request.getFilesList().stream().map(Path::of).toList()));
    }

    @Override
    public void uninstallBundle(BundleRequest request, StreamObserver<OperationEvent> observer) {
        follow(observer, () -> operations.uninstall(request.getName()));
    }

    @Override
    public void listSettingsProblems(
            ListSettingsProblemsRequest request, StreamObserver<ListSettingsProblemsResponse> observer) {
        answer(
                observer,
                ListSettingsProblemsResponse.newBuilder()
                        .addAllProblems(operations.settingsProblems())
                        .build());
    }

    @Override
    public void listClusterProblems(
            ListClusterProblemsRequest request, StreamObserver<ListClusterProblemsResponse> observer) {
        List<String> problems =
                operations.problems().stream().map(Problem::text).toList();
        answer(
                observer,
                ListClusterProblemsResponse.newBuilder()
                        .addAllProblems(problems)
                        .build());
    }

    @Override
    public void switchBackend(SwitchBackendRequest request, StreamObserver<OperationEvent> observer) {
        follow(observer, () -> operations.switchBackend(request.getName()));
    }

    @Override
    public void defragment(DefragmentRequest request, StreamObserver<OperationEvent> observer) {
        follow(observer, operations::defragment);
    }

    @Override
    public void rewrite(RewriteRequest request, StreamObserver<OperationEvent> observer) {
        follow(observer, operations::rewrite);
    }

    @Override
    public void cancel(CancelRequest request, StreamObserver<CancelResponse> observer) {
        boolean cancelled = operations.latest().map(Operation::cancel).orElse(false);
        answer(observer, CancelResponse.newBuilder().setCancelled(cancelled).build());
    }

    @Override
    public void follow(FollowRequest request, StreamObserver<OperationEvent> observer) {
        operations
                .latest()
                .ifPresentOrElse(
                        operation -> stream(observer, operation),
                        () -> observer.onError(Status.NOT_FOUND
                                .withDescription("no operation has run since the member started")
                                .asRuntimeException()));
    }

    @FunctionalInterface
    private interface Beginning {
        Operation begin() throws OperationException;
    }

    private static void follow(StreamObserver<OperationEvent> observer, Beginning beginning) {
        try {
            stream(observer, beginning.begin());
        } catch (OperationException e) {
            String advice = e.advice().isEmpty() ? "" : "\n" + e.advice();
            observer.onError(Status.FAILED_PRECONDITION
                    .withDescription(e.reason() + advice)
                    .asRuntimeException());
        }
    }

    private static void stream(StreamObserver<OperationEvent> observer, Operation operation) {
        ServerCallStreamObserver<OperationEvent> call = (ServerCallStreamObserver<OperationEvent>) observer;
        Consumer<Step> listener = step -> tell(call, step);
        call.setOnCancelHandler(() -> operation.forget(listener));
        operation.listen(listener);
    }

    /** Skips intermediate steps while the client is not reading. The first and last steps are always sent. */
    private static void tell(ServerCallStreamObserver<OperationEvent> call, Step step) {
        if (!call.isCancelled() && (step.isLast() || call.isReady() || step.elapsedMillis() == 0)) {
            call.onNext(Messages.event(step));
            if (step.isLast()) {
                call.onCompleted();
            }
        }
    }

    private static <T> void answer(StreamObserver<T> observer, T response) {
        observer.onNext(response);
        observer.onCompleted();
    }
}
