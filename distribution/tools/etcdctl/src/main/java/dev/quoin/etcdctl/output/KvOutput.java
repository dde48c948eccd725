package dev.quoin.etcdctl.output;

import com.google.protobuf.Message;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The responses of the KV service. */
public record KvOutput(Printer printer, Terminal terminal) {

    public void print(Message response, boolean valueOnly) {
        printer.result(response)
                .simple(() -> simple(response, valueOnly))
                .fields(() -> fields(response))
                .print();
    }

    private void simple(Message response, boolean valueOnly) {
        if (response instanceof RangeResponse range) {
            range.getKvsList().forEach(kv -> printer.keyValue(kv, valueOnly));
        } else if (response instanceof PutResponse put) {
            terminal.println("OK");
            if (put.hasPrevKv()) {
                printer.keyValue(put.getPrevKv(), false);
            }
        } else if (response instanceof DeleteRangeResponse delete) {
            terminal.println(Long.toString(delete.getDeleted()));
            delete.getPrevKvsList().forEach(kv -> printer.keyValue(kv, false));
        } else if (response instanceof TxnResponse txn) {
            terminal.println(txn.getSucceeded() ? "SUCCESS" : "FAILURE");
            for (ResponseOp op : txn.getResponsesList()) {
                terminal.println("");
                simple(content(op), false);
            }
        }
    }

    private void fields(Message response) {
        if (response instanceof RangeResponse range) {
            printer.headerFields(range.getHeader());
            range.getKvsList().forEach(kv -> printer.keyValueFields("", kv));
            printer.field("More", range.getMore());
            printer.field("Count", range.getCount());
        } else if (response instanceof PutResponse put) {
            printer.headerFields(put.getHeader());
            if (put.hasPrevKv()) {
                printer.keyValueFields("Prev", put.getPrevKv());
            }
        } else if (response instanceof DeleteRangeResponse delete) {
            printer.headerFields(delete.getHeader());
            printer.field("Deleted", delete.getDeleted());
            delete.getPrevKvsList().forEach(kv -> printer.keyValueFields("Prev", kv));
        } else if (response instanceof TxnResponse txn) {
            printer.headerFields(txn.getHeader());
            printer.field("Succeeded", txn.getSucceeded());
            txn.getResponsesList().forEach(op -> fields(content(op)));
        }
    }

    private static Message content(ResponseOp op) {
        return op.hasResponsePut()
                ? op.getResponsePut()
                : op.hasResponseRange() ? op.getResponseRange() : op.getResponseDeleteRange();
    }

    public void watch(WatchResponse response) {
        int level = terminal.level();
        List<Event> events = response.getEventsList();
        printer.result(response.toBuilder().clearWatchId().clearCancelReason().build())
                .json(() -> {
                    Map<String, @Nullable Object> json = Json.object(
                            "Header", Json.of(response.getHeader(), level),
                            "Events",
                                    events.isEmpty() && level >= 7
                                            ? null
                                            : events.stream()
                                                    .map(event -> Json.of(event, level))
                                                    .toList(),
                            "CompactRevision", response.getCompactRevision(),
                            "Canceled", response.getCanceled(),
                            "Created", false);
                    if (level >= 7) {
                        json.put("CancelReason", response.getCancelReason());
                    }
                    return json;
                })
                .simple(() -> events.forEach(event -> {
                    terminal.println(event.getType().name());
                    if (event.hasPrevKv()) {
                        printer.keyValue(event.getPrevKv(), false);
                    }
                    printer.keyValue(event.getKv(), false);
                }))
                .fields(() -> {
                    printer.headerFields(response.getHeader());
                    for (Event event : events) {
                        printer.field("Type", event.getType().name());
                        if (event.hasPrevKv()) {
                            printer.keyValueFields("Prev", event.getPrevKv());
                        }
                        printer.keyValueFields("", event.getKv());
                    }
                })
                .print();
    }
}
