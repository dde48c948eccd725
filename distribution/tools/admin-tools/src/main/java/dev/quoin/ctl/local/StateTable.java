package dev.quoin.ctl.local;

import dev.quoin.shell.commands.TextTable;
import java.util.List;

/**
 * The cluster's state, one row a member; two tables are equal when nothing has changed.
 *
 * @param rows in order of the members' names
 */
record StateTable(List<Row> rows) {

    /** What is known of a member; empty where it is not. */
    record Row(String name, String id, String clientUrl, String peerUrl, String version, String leader, String state) {}

    /** Whether all members serve and one leads. */
    boolean complete() {
        return rows.stream().allMatch(row -> row.state().equals("serving"))
                && rows.stream().filter(row -> !row.leader().isEmpty()).count() == 1;
    }

    @Override
    public String toString() {
        TextTable table = new TextTable("NAME", "ID", "CLIENT URL", "PEER URL", "VERSION", "LEADER", "STATE");
        rows.forEach(row -> table.row(
                row.name(), row.id(), row.clientUrl(), row.peerUrl(), row.version(), row.leader(), row.state()));
        return table.toString();
    }
}
