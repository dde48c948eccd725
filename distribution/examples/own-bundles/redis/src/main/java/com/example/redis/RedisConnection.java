package com.example.redis;

import com.google.protobuf.ByteString;
import dev.quoin.api.endpoint.ServerTls;
import dev.quoin.api.memory.*;
import dev.quoin.client.*;
import dev.quoin.rpc.etcdserverpb.*;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.*;
import java.net.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;

/** Reads one client's commands in Redis's protocol (RESP), and executes them as that client's user. */
final class RedisConnection {
    private static final int WORDS_MAX = 128, COMMAND_BYTES_MAX = 1 << 20;
    private static final int HANDSHAKE_SECONDS_MAX = 10, COMMAND_SECONDS_MAX = 60, IDLE_SECONDS_MAX = 600;
    private static final ByteString OK = line("+OK");

    private final Socket socket;
    private final Logins logins;
    private CompletableFuture<Void> deadline = new CompletableFuture<>();
    private Client client;
    private int protocol = 2;

    RedisConnection(Socket socket, Logins logins) {
        this.socket = socket;
        this.logins = logins;
    }

    void serve(ServerTls tls) {
        closeAfter(HANDSHAKE_SECONDS_MAX);
        try (socket) {
            ServerTls.Accepted accepted = tls.accept(socket);
            client = logins.withCertificate(accepted.commonName());
            InputStream in = new BufferedInputStream(accepted.socket().getInputStream());
            OutputStream out = accepted.socket().getOutputStream();
            Account account = MemoryBudget.PROCESS.account();
            for (closeAfter(IDLE_SECONDS_MAX); in.read() == '*'; closeAfter(IDLE_SECONDS_MAX)) {
                closeAfter(COMMAND_SECONDS_MAX);
                try (Charge memory = account.open(Charge.Kind.REQUEST)) {
                    ByteString reply = answer(readCommand(in, memory));
                    require(reply.size() < 1024 || memory.trySet(reply.size()), "no memory for the reply");
                    out.write(reply.toByteArray());
                } catch (ProtocolException e) {
                    out.write(line("-ERR " + e.getMessage()).toByteArray());
                    return;
                }
            }
        } catch (IOException | InterruptedException e) {
            // The client has left, was refused or took too long, or the bundle stops.
        } finally {
            deadline.complete(null);
            Optional.ofNullable(client).ifPresent(Client::close);
        }
    }

    private void closeAfter(int seconds) {
        deadline.complete(null);
        deadline = new CompletableFuture<Void>().orTimeout(seconds, TimeUnit.SECONDS);
        deadline.whenComplete((inTime, late) -> Optional.ofNullable(late).ifPresent(timeout -> close()));
    }

    void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is unusable either way.
        }
    }

    private static List<ByteString> readCommand(InputStream in, Charge memory) throws IOException {
        List<ByteString> words = new ArrayList<>();
        for (int left = readLength(in, WORDS_MAX); left > 0; left--) {
            require(in.read() == '$', "Protocol error: expected '$'");
            int length = readLength(in, COMMAND_BYTES_MAX - memory.bytes());
            require(memory.tryAdd(length), "no memory for the command");
            words.add(ByteString.copyFrom(in.readNBytes(length)));
            require(in.read() == '\r' && in.read() == '\n', "Protocol error: expected the end of a word");
        }
        return words;
    }

    private static int readLength(InputStream in, long max) throws IOException {
        int length = 0;
        for (int digits = 0, next = in.read(); next != '\r' || digits == 0; digits++, next = in.read()) {
            require(next >= '0' && next <= '9' && digits < 9, "Protocol error: invalid length");
            length = length * 10 + next - '0';
        }
        require(in.read() == '\n' && length <= max, "Protocol error: the command is too long");
        return length;
    }

    private static void require(boolean condition, String otherwise) throws ProtocolException {
        if (!condition) {
            throw new ProtocolException(otherwise);
        }
    }

    private ByteString answer(List<ByteString> words) throws InterruptedException {
        String name = words.isEmpty() ? "" : words.get(0).toStringUtf8().toUpperCase(Locale.ROOT);
        try {
            if (name.equals("HELLO")) {
                return hello(words.stream().map(ByteString::toStringUtf8).toList());
            } else if (name.equals("AUTH") && (words.size() == 2 || words.size() == 3)) {
                String user = words.size() == 3 ? words.get(1).toStringUtf8() : "default";
                logIn(user, words.get(words.size() - 1).toStringUtf8());
                return OK;
            } else if (name.equals("GET") && words.size() == 2) {
                return read(words.get(1)).map(KeyValue::getValue)
                        .map(value -> line("$" + value.size()).concat(value).concat(line(""))).orElse(nil());
            } else if (name.equals("SET") && words.size() >= 3) {
                return set(words);
            } else if (name.equals("DEL") && words.size() >= 2) {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                words.listIterator(1).forEachRemaining(
                        key -> txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key));
                return line(":" + client.txn(txn.build()).get().getResponsesList().stream()
                        .mapToLong(response -> response.getResponseDeleteRange().getDeleted()).sum());
            } else if (name.equals("INCR") && words.size() == 2) {
                return increment(words.get(1), 1);
            } else if (name.equals("INCRBY") && words.size() == 3) {
                return increment(words.get(1), Long.parseLong(words.get(2).toStringUtf8()));
            }
            return line("-ERR unknown command, or wrong number of arguments");
        } catch (NumberFormatException | ArithmeticException e) {
            return line("-ERR value is not an integer or out of range");
        } catch (ExecutionException e) {
            String reason = String.valueOf(e.getCause().getMessage()).replaceAll("\\p{Cntrl}", " ");
            String code = reason.startsWith("PERMISSION_DENIED") ? "-NOPERM " : "-ERR ";
            return line(reason.endsWith("user name is empty") ? "-NOAUTH Authentication required." : code + reason);
        }
    }

    /** Chooses RESP2 or RESP3, and may log in. Of the other replies, only the null differs between the two. */
    private ByteString hello(List<String> words) throws ExecutionException, InterruptedException {
        int version = words.size() == 1 ? protocol : Integer.parseInt(words.get(1));
        if (version != 2 && version != 3) {
            return line("-NOPROTO unsupported protocol version");
        } else if (words.size() == 5 && words.get(2).equalsIgnoreCase("AUTH")) {
            logIn(words.get(3), words.get(4));
        } else if (words.size() > 2) {
            return line("-ERR syntax error");
        }
        protocol = version;
        return line((version == 3 ? "%2" : "*4") + "\r\n$6\r\nserver\r\n$5\r\nquoin\r\n$5\r\nproto\r\n:" + version);
    }

    private void logIn(String user, String password) throws ExecutionException, InterruptedException {
        Client next = logins.withPassword(user, password).get();
        client.close();
        client = next;
    }

    private ByteString nil() {
        return line(protocol == 3 ? "_" : "$-1");
    }

    private ByteString set(List<ByteString> words) throws ExecutionException, InterruptedException {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(words.get(1)).setValue(words.get(2));
        boolean onlyNew = false;
        int seconds = 0;
        for (Iterator<ByteString> options = words.listIterator(3); options.hasNext(); ) {
            String option = options.next().toStringUtf8();
            if (option.equalsIgnoreCase("NX")) {
                onlyNew = true;
            } else if (!option.equalsIgnoreCase("EX") || !options.hasNext()) {
                return line("-ERR syntax error");
            } else if ((seconds = Integer.parseInt(options.next().toStringUtf8())) <= 0) {
                return line("-ERR invalid expire time");
            }
        }
        // Closing a lease only ends its renewal. When it expires, the member deletes the key.
        try (Lease lease = seconds == 0 ? null : client.lease(Duration.ofSeconds(seconds)).get()) {
            put.setLease(lease == null ? 0 : lease.id());
            if (!onlyNew) {
                client.put(put.build()).get();
            } else if (!putIf(put, 0)) {
                Optional.ofNullable(lease).ifPresent(Lease::revoke);
                return nil();
            }
            return OK;
        }
    }

    /** Repeats only after a conflict: a write that has failed with an error may have been applied. */
    private ByteString increment(ByteString key, long amount) throws ExecutionException, InterruptedException {
        while (!socket.isClosed()) {
            KeyValue old = read(key).orElse(KeyValue.newBuilder().setValue(Keys.of("0")).build());
            String sum = Long.toString(Math.addExact(Long.parseLong(old.getValue().toStringUtf8()), amount));
            PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setValue(Keys.of(sum));
            if (putIf(put.setLease(old.getLease()), old.getModRevision())) {
                return line(":" + sum);
            }
        }
        return line("-ERR timed out");
    }

    private Optional<KeyValue> read(ByteString key) throws ExecutionException, InterruptedException {
        return client.range(RangeRequest.newBuilder().setKey(key).build()).get().getKvsList().stream().findFirst();
    }

    /** Writes if the key was last modified at this revision, which is 0 for a key that does not exist. */
    private boolean putIf(PutRequest.Builder put, long revision) throws ExecutionException, InterruptedException {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
        txn.addCompareBuilder().setKey(put.getKey()).setTarget(Compare.CompareTarget.MOD).setModRevision(revision);
        return client.txn(txn.build()).get().getSucceeded();
    }

    private static ByteString line(String text) {
        return ByteString.copyFromUtf8(text + "\r\n");
    }
}
