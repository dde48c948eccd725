package dev.quoin.etcdctl.output;

import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.gocompat.text.ByteSize;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An endpoint's status. Each etcd version added columns. */
public record StatusOutput(Printer printer, int level) {

    public List<String> header() {
        return List.copyOf(cells("", StatusResponse.getDefaultInstance()).keySet());
    }

    public List<String> row(String endpoint, StatusResponse status) {
        return cells(endpoint, status).values().stream().map(String::valueOf).toList();
    }

    private Map<String, Object> cells(String endpoint, StatusResponse status) {
        Map<String, Object> cells = new LinkedHashMap<>();
        cells.put("endpoint", endpoint);
        cells.put("ID", Long.toHexString(status.getHeader().getMemberId()));
        cells.put("version", status.getVersion());
        if (level >= 6) {
            cells.put("storage version", status.getStorageVersion());
        }
        cells.put("db size", ByteSize.text(status.getDbSize()));
        if (level >= 6) {
            cells.put("in use", ByteSize.text(status.getDbSizeInUse()));
            cells.put(
                    "percentage not in use",
                    (100 - status.getDbSizeInUse() * 100 / Math.max(1, status.getDbSize())) + "%");
            cells.put("quota", ByteSize.text(status.getDbSizeQuota()));
        }
        cells.put("is leader", status.getLeader() == status.getHeader().getMemberId());
        if (level >= 4) {
            cells.put("is learner", status.getIsLearner());
        }
        cells.put("raft term", status.getRaftTerm());
        cells.put("raft index", status.getRaftIndex());
        if (level >= 4) {
            cells.put("raft applied index", status.getRaftAppliedIndex());
            cells.put("errors", String.join(", ", status.getErrorsList()));
        }
        if (level >= 6) {
            cells.put("downgrade target version", status.getDowngradeInfo().getTargetVersion());
            cells.put("downgrade enabled", status.getDowngradeInfo().getEnabled());
        }
        return cells;
    }

    public void fields(String endpoint, StatusResponse status) {
        printer.headerFields(status.getHeader());
        printer.quotedField("Version", status.getVersionBytes());
        if (level >= 6) {
            printer.quotedField("StorageVersion", status.getStorageVersionBytes());
        }
        printer.field("DBSize", status.getDbSize());
        if (level >= 6) {
            printer.field("DBSizeInUse", status.getDbSizeInUse());
            printer.field("DBSizeQuota", status.getDbSizeQuota());
        }
        printer.field("Leader", Long.toUnsignedString(status.getLeader()));
        if (level >= 4) {
            printer.field("IsLearner", status.getIsLearner());
        }
        printer.field("RaftIndex", status.getRaftIndex());
        if (level <= 4) {
            // Later releases print only the header's term.
            printer.field("RaftTerm", status.getRaftTerm());
        }
        if (level >= 4) {
            printer.field("RaftAppliedIndex", status.getRaftAppliedIndex());
            printer.field("Errors", GoText.list(status.getErrorsList()));
        }
        printer.field("Endpoint", GoText.quote(endpoint));
        if (level >= 6) {
            printer.quotedField(
                    "DowngradeTargetVersion", status.getDowngradeInfo().getTargetVersionBytes());
            printer.field("DowngradeEnabled", status.getDowngradeInfo().getEnabled());
        }
    }
}
