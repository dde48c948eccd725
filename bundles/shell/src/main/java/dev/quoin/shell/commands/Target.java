package dev.quoin.shell.commands;

import com.google.protobuf.Message;
import dev.quoin.rpc.admin.OperationEvent;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import io.grpc.StatusRuntimeException;
import java.util.Iterator;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that may stand before and after every command, and what they lead to. */
final class Target {

    /** How answers are printed. */
    enum Form {
        TABLE,
        JSON
    }

    private final QuoinCommand root;

    @Option(
            names = {"-w", "--write-out"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORM",
            defaultValue = "table",
            description = "Output format: table or json. Default: ${DEFAULT-VALUE}.")
    private Form form = Form.TABLE;

    Target(QuoinCommand root) {
        this.root = root;
    }

    boolean isJson() {
        return form == Form.JSON;
    }

    /** Asks one question, and prints the answer in the wanted form. */
    <T extends Message> void ask(Function<AdminGrpc.AdminBlockingStub, T> question, Function<T, String> table)
            throws AdminException {
        T answer = query(question);
        print(isJson() ? MessageJson.of(answer) + '\n' : table.apply(answer));
    }

    /** Asks questions on one connection. */
    <T> T query(Function<AdminGrpc.AdminBlockingStub, T> questions) throws AdminException {
        try (Connection connection = root.member().get()) {
            return questions.apply(connection.questions());
        } catch (StatusRuntimeException e) {
            throw Refusals.explain(e);
        }
    }

    void print(String text) {
        System.out.print(text);
    }

    /** Begins an operation and shows it to its end. Returns the exit status. */
    int carryOut(Function<AdminGrpc.AdminBlockingStub, Iterator<OperationEvent>> beginning) throws AdminException {
        return show(beginning, root.member(), view());
    }

    /** The same for an operation that can be canceled. */
    int carryOutOrCancel(Function<AdminGrpc.AdminBlockingStub, Iterator<OperationEvent>> beginning)
            throws AdminException {
        Supplier<Connection> member = root.member();
        ProgressView view = view();
        root.cancellable(member, view);
        return show(beginning, member, view);
    }

    private ProgressView view() {
        return new ProgressView(System.out, root.isTerminal(), isJson());
    }

    private int show(
            Function<AdminGrpc.AdminBlockingStub, Iterator<OperationEvent>> beginning,
            Supplier<Connection> member,
            ProgressView view)
            throws AdminException {
        OperationEvent end = new Follower(member, view).run(beginning);
        if (!end.getAdvice().isEmpty() && !isJson()) {
            root.errors().println(end.getAdvice());
        }
        return end.getOutcome() == OperationEvent.Outcome.DONE ? 0 : 1;
    }
}
