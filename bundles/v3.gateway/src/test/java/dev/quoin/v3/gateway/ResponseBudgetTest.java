package dev.quoin.v3.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.v3.gateway.ResponseBudget.Response;
import io.grpc.protobuf.ProtoUtils;
import org.junit.jupiter.api.Test;

class ResponseBudgetTest {

    private final ResponseBudget budget = new ResponseBudget(1 << 20);

    @Test
    void aLargeResponseFitsOnlyAfterAnotherIsReleasedAndASmallOneAlways() {
        Response first = receive(900_000);
        assertThat(first.message()).isNotNull();
        Response refused = receive(900_000);
        assertThat(refused.message()).isNull();
        assertThat(receive(200_000).message()).isNotNull();
        budget.release(refused);
        assertThat(receive(900_000).message()).isNull();
        budget.release(first);
        assertThat(receive(900_000).message()).isNotNull();
    }

    private Response receive(int bytes) {
        SnapshotResponse prototype = SnapshotResponse.getDefaultInstance();
        SnapshotResponse sent = prototype.toBuilder()
                .setBlob(ByteString.copyFrom(new byte[bytes]))
                .build();
        return budget.marshaller(prototype).parse(ProtoUtils.marshaller(prototype).stream(sent));
    }
}
