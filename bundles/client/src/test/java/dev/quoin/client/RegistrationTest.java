package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RegistrationTest extends EtcdFixture {
    private Registration register(Client through, String value) {
        Registration registration = through.registration("r", value)
                .ttl(LONG)
                .onFailure(failures::add)
                .start();
        registration.registered().join();
        return registration;
    }

    private KeyValue awaitValue(String value) {
        Await.until(
                "the value " + value,
                () -> stored("r").stream().anyMatch(entry -> entry.getValue().equals(Keys.of(value))));
        return stored("r").get(0);
    }

    @Test
    void returnsAfterADeletionAnOverwriteARevocationAndARestore() throws Exception {
        Registration registration = register(client, "1");
        assertThat(registration.isRegistered()).isTrue();
        direct.delete("r").join();
        awaitValue("1");
        put("r", "other");
        revoke(awaitValue("1").getLease());
        awaitValue("1");
        wipe();
        relay.restore();
        awaitValue("1");
        relay.hang();
        registration.update("2");
        assertThat(registration.isRegistered()).isFalse();
        relay.restore();
        assertThat(registration.registered().join()).isEqualTo(awaitValue("2").getModRevision());
        client.close();
        awaitKeys("r", 0);
        assertThat(ScriptedMember.failure(registration.registered())).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void returnsAfterAnExpiry() throws Exception {
        Registration registration = client.registration("r", "1")
                .ttl(Duration.ofSeconds(1))
                .onFailure(failures::add)
                .start();
        awaitKeys("r", 1);
        relay.cut();
        awaitKeys("r", 0);
        Await.until("the loss", () -> !registration.isRegistered());
        relay.restore();
        awaitKeys("r", 1);
    }

    @Test
    void yieldsToALaterRegistrationOfItsKeyUntilThatOneEnds() throws Exception {
        Registration first = register(client, "first");
        Registration second = register(direct, "second");
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.ALREADY_EXISTS);
        assertThat(first.isRegistered()).isFalse();
        first.update("updated");
        assertThat(first.registered()).failsWithin(Duration.ofMillis(200));
        assertThat(awaitValue("second").getVersion()).isEqualTo(2);
        second.close();
        awaitValue("updated");
    }

    @Test
    void aGroupUndoesItsLatePutAndIsNotHeldUpByARefusedKey() throws Exception {
        put("g/foreign", "");
        RegistrationGroup group = holdingFirst(TxnRequest.class::isInstance)
                .registrationGroup("g/")
                .ttl(LONG)
                .onFailure(failures::add)
                .start();
        group.put("late", "");
        var late = held.take();
        group.remove("late");
        late.fail(Status.UNAVAILABLE);
        group.put("huge", "x".repeat(1_600_000));
        group.put("kept", "");
        assertThat(ScriptedMember.failure(group.registered("huge")))
                .isEqualTo(isBehindAGrpcProxy() ? Status.Code.RESOURCE_EXHAUSTED : Status.Code.INVALID_ARGUMENT);
        group.registered("kept").join();
        late.send().join();
        awaitKeys("g/", 2);
        assertThat(stored("g/"))
                .extracting(entry -> entry.getKey().toStringUtf8())
                .containsExactly("g/foreign", "g/kept");
    }

    @Test
    void takesNothingFromASuccessorThatCameWhileItsWriteWasOnItsWay() throws Exception {
        AtomicBoolean away = new AtomicBoolean();
        Registration first = register(
                client.intercept(
                        new CallRelay(call -> away.get() && call.message() instanceof TxnRequest && held.add(call))),
                "first");
        away.set(true);
        revoke(awaitValue("first").getLease());
        held.take().pass();
        var withANewLease = held.take();
        Registration second = register(direct, "second");
        away.set(false);
        withANewLease.pass();
        awaitDisplacement();
        assertThat(first.isRegistered()).isFalse();
        assertThat(awaitValue("second").getVersion()).isOne();
        second.close();
        awaitValue("first");
    }

    @Test
    void takesNothingFromASuccessorAfterTheAnswerToItsFirstWriteWasLost() throws Exception {
        holdingFirst(TxnRequest.class::isInstance)
                .registration("r", "first")
                .ttl(LONG)
                .onFailure(failures::add)
                .start();
        var write = held.take();
        write.send().join();
        direct.registration("r", "second").ttl(LONG).start().registered().join();
        write.fail(Status.UNAVAILABLE);
        awaitDisplacement();
        assertThat(awaitValue("second").getVersion()).isEqualTo(2);
    }

    @Test
    void aNewRegistrationTakesOverAKeyThatItsListingDidNotHave() throws Exception {
        Registration later = holdingFirst(TxnRequest.class::isInstance)
                .registration("r", "later")
                .ttl(LONG)
                .start();
        var write = held.take();
        register(direct, "earlier");
        write.pass();
        assertThat(later.registered().join()).isEqualTo(awaitValue("later").getModRevision());
    }

    @Test
    void aGroupRemovesOnlyItsOwnKeys() {
        put("g/plain", "");
        RegistrationGroup group = client.registrationGroup("g/")
                .ttl(LONG)
                .onFailure(failures::add)
                .start();
        group.put("taken", "");
        group.put("own", "");
        group.registered("own").join();
        long taken = direct.registration("g/taken", "other")
                .ttl(LONG)
                .start()
                .registered()
                .join();
        awaitDisplacement();
        List.of("plain", "taken", "own").forEach(group::remove);
        awaitKeys("g/own", 0);
        assertThat(stored("g/plain")).hasSize(1);
        assertThat(stored("g/taken")).extracting(KeyValue::getModRevision).containsExactly(taken);
    }

    @ParameterizedTest
    @ValueSource(classes = {RangeRequest.class, LeaseGrantRequest.class, TxnRequest.class})
    void tellsOfARefusalAndTriesAgain(Class<?> refused) throws Exception {
        Registration registration = holdingFirst(refused::isInstance)
                .registration("r", "1")
                .ttl(LONG)
                .onFailure(failures::add)
                .start();
        var waiter = registration.registered();
        held.take().fail(Status.PERMISSION_DENIED);
        assertThat(ScriptedMember.failure(waiter)).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        awaitValue("1");
    }

    @Test
    void reportsEachLossOfItsLease() throws Exception {
        Registration registration = register(client, "1");
        for (int i = 0; i < 2; i++) {
            revoke(awaitValue("1").getLease());
            assertThat(failures.take().getCode()).isEqualTo(Status.Code.NOT_FOUND);
            registration.registered().join();
        }
    }

    @Test
    void aGroupRepeatsAFailedRemovalAndDeletesTheRestAtItsClose() throws Exception {
        RegistrationGroup group = holdingFirst(request ->
                        request instanceof TxnRequest txn && txn.getSuccess(0).hasRequestDeleteRange())
                .registrationGroup("g/")
                .ttl(LONG)
                .onFailure(failures::add)
                .start();
        group.put("kept", "");
        long revision = group.registered("kept").join();
        group.put("removed", "");
        group.registered("removed").join();
        group.remove("removed");
        held.take().fail(Status.UNAVAILABLE);
        awaitKeys("g/", 1);
        assertThat(group.registered("kept").join()).isEqualTo(revision);
        group.close();
        awaitKeys("g/", 0);
    }

    @Test
    void aRemovalAndACloseEndTheWaitForAKey() {
        RegistrationGroup group = client.intercept(new CallRelay(held::add))
                .registrationGroup("g/")
                .start();
        group.put("a", "");
        group.put("b", "");
        var removed = group.registered("a");
        var closed = group.registered("b");
        group.remove("a");
        assertThat(ScriptedMember.failure(removed)).isEqualTo(Status.Code.CANCELLED);
        group.close();
        assertThat(ScriptedMember.failure(closed)).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void isNotRegisteredAfterItsClose() {
        Registration registration = register(client, "1");
        registration.close();
        awaitKeys("r", 0);
        assertThat(registration.isRegistered()).isFalse();
    }

    private void awaitDisplacement() {
        Await.until(
                "the report",
                () -> failures.stream().anyMatch(failure -> failure.getCode() == Status.Code.ALREADY_EXISTS));
    }
}
