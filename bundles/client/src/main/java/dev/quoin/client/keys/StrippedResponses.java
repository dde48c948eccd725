package dev.quoin.client.keys;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.rpc.v3electionpb.CampaignResponse;
import dev.quoin.rpc.v3electionpb.LeaderKey;
import dev.quoin.rpc.v3electionpb.LeaderResponse;
import dev.quoin.rpc.v3lockpb.LockResponse;
import java.util.List;

/** Removes the namespace from responses. */
final class StrippedResponses {
    private final ByteString prefix;

    StrippedResponses(ByteString prefix) {
        this.prefix = prefix;
    }

    Object rewrite(Object response) {
        if (response instanceof RangeResponse range) {
            return range(range);
        } else if (response instanceof PutResponse put) {
            return put(put);
        } else if (response instanceof DeleteRangeResponse delete) {
            return delete(delete);
        } else if (response instanceof TxnResponse txn) {
            return txn(txn);
        } else if (response instanceof WatchResponse watch) {
            return watch.toBuilder()
                    .clearEvents()
                    .addAllEvents(
                            watch.getEventsList().stream().map(this::event).toList())
                    .build();
        } else if (response instanceof RangeStreamResponse part) {
            return part.toBuilder()
                    .setRangeResponse(range(part.getRangeResponse()))
                    .build();
        } else if (response instanceof LeaseTimeToLiveResponse lease) {
            List<ByteString> own = lease.getKeysList().stream()
                    .filter(key -> key.startsWith(prefix))
                    .map(this::key)
                    .toList();
            return lease.toBuilder().clearKeys().addAllKeys(own).build();
        }
        return rewriteConcurrency(response);
    }

    private Object rewriteConcurrency(Object response) {
        if (response instanceof LockResponse lock) {
            return lock.toBuilder().setKey(key(lock.getKey())).build();
        } else if (response instanceof CampaignResponse campaign && campaign.hasLeader()) {
            LeaderKey leader = campaign.getLeader();
            return campaign.toBuilder()
                    .setLeader(leader.toBuilder().setName(key(leader.getName())).setKey(key(leader.getKey())))
                    .build();
        } else if (response instanceof LeaderResponse leader && leader.hasKv()) {
            return leader.toBuilder().setKv(entry(leader.getKv())).build();
        }
        return response;
    }

    private RangeResponse range(RangeResponse range) {
        return range.toBuilder()
                .clearKvs()
                .addAllKvs(entries(range.getKvsList()))
                .build();
    }

    private PutResponse put(PutResponse put) {
        return put.hasPrevKv()
                ? put.toBuilder().setPrevKv(entry(put.getPrevKv())).build()
                : put;
    }

    private DeleteRangeResponse delete(DeleteRangeResponse delete) {
        return delete.toBuilder()
                .clearPrevKvs()
                .addAllPrevKvs(entries(delete.getPrevKvsList()))
                .build();
    }

    private TxnResponse txn(TxnResponse txn) {
        return txn.toBuilder()
                .clearResponses()
                .addAllResponses(
                        txn.getResponsesList().stream().map(this::operation).toList())
                .build();
    }

    private ResponseOp operation(ResponseOp operation) {
        ResponseOp.Builder stripped = ResponseOp.newBuilder();
        switch (operation.getResponseCase()) {
            case RESPONSE_RANGE -> stripped.setResponseRange(range(operation.getResponseRange()));
            case RESPONSE_PUT -> stripped.setResponsePut(put(operation.getResponsePut()));
            case RESPONSE_DELETE_RANGE -> stripped.setResponseDeleteRange(delete(operation.getResponseDeleteRange()));
            case RESPONSE_TXN -> stripped.setResponseTxn(txn(operation.getResponseTxn()));
            case RESPONSE_NOT_SET -> {}
        }
        return stripped.build();
    }

    private Event event(Event event) {
        Event.Builder stripped = event.toBuilder().setKv(entry(event.getKv()));
        return (event.hasPrevKv() ? stripped.setPrevKv(entry(event.getPrevKv())) : stripped).build();
    }

    private List<KeyValue> entries(List<KeyValue> entries) {
        return entries.stream().map(this::entry).toList();
    }

    private KeyValue entry(KeyValue entry) {
        return entry.toBuilder().setKey(key(entry.getKey())).build();
    }

    private ByteString key(ByteString key) {
        return key.startsWith(prefix) ? key.substring(prefix.size()) : key;
    }
}
