package dev.quoin.ctl.quoin;

import com.google.protobuf.Message;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.admin.OperationEvent;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.function.Function;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that may stand before and after every command, and what they lead to. */
final class Target {

    /** How answers are printed. */
    enum Form {
        TABLE,
        JSON
    }

    @Option(
            names = "--data-dir",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            defaultValue = "${env:ETCD_DATA_DIR:-}",
            description = {
                "The member's --data-dir.",
                "Default: ETCD_DATA_DIR, else the only running member below the current directory."
            })
    private String dataDirectory = "";

    @Option(
            names = {"-w", "--write-out"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORM",
            defaultValue = "table",
            description = "Output format: table or json. Default: ${DEFAULT-VALUE}.")
    private Form form = Form.TABLE;

    /** Whether a person looks on, as {@code bin/quoin} has found out; the JVM tells it in different ways. */
    static boolean isTerminal() {
        return Boolean.getBoolean("quoin.terminal");
    }

    boolean isJson() {
        return form == Form.JSON;
    }

    /** Empty if none is given. */
    String dataDirectory() {
        return dataDirectory;
    }

    Path socket() throws CommandException {
        return MemberSocket.find(dataDirectory, Path.of(""));
    }

    /** Asks one question, and prints the answer in the wanted form. */
    <T extends Message> void ask(Function<AdminGrpc.AdminBlockingStub, T> question, Function<T, String> table)
            throws CommandException {
        T answer = query(question);
        print(isJson() ? MessageJson.of(answer) + '\n' : table.apply(answer));
    }

    /** Asks questions on one connection. */
    <T> T query(Function<AdminGrpc.AdminBlockingStub, T> questions) throws CommandException {
        try (Connection connection = Connection.to(socket())) {
            return questions.apply(connection.questions());
        } catch (StatusRuntimeException e) {
            throw Refusals.explain(e);
        }
    }

    void print(String text) {
        System.out.print(text);
    }

    /** Begins an operation and shows it to its end. Returns the exit status. */
    int carryOut(Function<AdminGrpc.AdminBlockingStub, Iterator<OperationEvent>> beginning) throws CommandException {
        return show(beginning, socket(), view());
    }

    /** The same for an operation that can be given up: Ctrl-C asks. */
    int carryOutOrCancel(Function<AdminGrpc.AdminBlockingStub, Iterator<OperationEvent>> beginning)
            throws CommandException {
        Path socket = socket();
        ProgressView view = view();
        CancelQuestion.onInterrupt(socket, view);
        return show(beginning, socket, view);
    }

    private ProgressView view() {
        return new ProgressView(System.out, isTerminal(), isJson());
    }

    private int show(
            Function<AdminGrpc.AdminBlockingStub, Iterator<OperationEvent>> beginning, Path socket, ProgressView view)
            throws CommandException {
        OperationEvent end = new Follower(socket, view).run(beginning);
        if (!end.getAdvice().isEmpty() && !isJson()) {
            System.err.println(end.getAdvice());
        }
        return end.getOutcome() == OperationEvent.Outcome.DONE ? 0 : 1;
    }
}
