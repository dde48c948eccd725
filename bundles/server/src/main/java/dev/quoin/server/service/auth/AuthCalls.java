package dev.quoin.server.service.auth;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.api.auth.AuditLog;
import dev.quoin.api.auth.Login;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.AuthStatusRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.access.AuthorizationFilter;
import dev.quoin.server.access.Call;
import dev.quoin.server.access.Call.Kind;
import dev.quoin.server.access.FilteredReply;
import dev.quoin.server.access.login.ExternalLogins;
import dev.quoin.server.access.login.Grant;
import dev.quoin.server.access.login.Sessions;
import dev.quoin.server.access.login.TokenForms;
import dev.quoin.server.access.policy.AbsentAuthStore;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.access.policy.Requirement;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.membership.AllowedEntries;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Auth requests. bcrypt runs on a pool of its own, which takes at most half of the processors. */
public final class AuthCalls implements AuthRequests, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuthCalls.class);
    private static final int PASSWORDS_WAITING_MAX = 5_000;

    /** Maximum attempts of a login, which starts over when users or roles change while it runs. */
    private static final int LOGIN_ATTEMPTS_MAX = 20;

    private final Authorizer authorizer;
    private final AuthorizationFilter filter;
    private final Guard guard;
    private final Proposals proposals;
    private final ReadIndexes reads;
    private final Supplier<ResponseHeader> header;
    private final AuthQueries queries;
    private final AuthEntries entries;
    private final HeldPasswords held;
    private final MemberExecutors.Pool bcrypt;
    private volatile boolean closed;

    /** A step of a request that may block. */
    @FunctionalInterface
    private interface Step {
        void run() throws MemberException;
    }

    public AuthCalls(
            Authorizer authorizer,
            AuthorizationFilter filter,
            Guard guard,
            Proposals proposals,
            AllowedEntries allowed,
            Runnable decideVersion,
            ReadIndexes reads,
            Supplier<ResponseHeader> header,
            CompatibilityLevel level,
            MemberExecutors executors) {
        this.authorizer = authorizer;
        this.filter = filter;
        this.guard = guard;
        this.proposals = proposals;
        this.reads = reads;
        this.header = header;
        this.queries = new AuthQueries(level);
        this.entries = new AuthEntries(authorizer, allowed, level);
        this.held = new HeldPasswords(allowed::passwordsNeedVersion, decideVersion, executors);
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        this.bcrypt = executors.pool("quoin-bcrypt", threads, PASSWORDS_WAITING_MAX);
    }

    @Override
    public boolean enabled() {
        return authorizer.store().state().enabled();
    }

    /** See {@code Member.filterSettingsReserved}. */
    public boolean filterSettingsReserved() {
        return !authorizer.installed() || authorizer.store().state().permissionsOf(RequestFilter.SETTINGS_ROLE) != null;
    }

    @Override
    public void requireRoot(Caller caller, String action, Reply<String> reply) {
        Call call = new Call(caller, action, null, Kind.LOCAL_ACTION, Requirement.ROOT);
        filter.admit(
                call, reply, checked -> checked.done(authorizer.identity(caller).user()));
    }

    /** See {@code Member.user}. */
    public String user(Caller caller) {
        return authorizer.identity(caller).user();
    }

    /** See {@code Member.loginMillisLeft}. */
    public long loginMillisLeft(Caller caller) {
        return authorizer.loginMillisLeft(caller);
    }

    @Override
    public void authenticate(AuthenticateRequest request, Reply<AuthenticateResponse> reply) {
        if (!guard.refused(Guard.Action.ADMINISTER, reply)) {
            RecordedLogin recorded = new RecordedLogin(request.getName(), reply);
            afterReadIndex(recorded, () -> {
                if (!enabled()) {
                    throw new MemberException(EtcdError.AUTH_NOT_ENABLED);
                }
                login(request, recorded, 1);
            });
        }
    }

    private void login(AuthenticateRequest request, RecordedLogin reply, int attempt) {
        withBcrypt(reply, () -> {
            Login login;
            try {
                login = authorizer.store().login(request.getName(), request.getPassword());
            } catch (MemberException refusal) {
                askAuthenticators(request, refusal, reply);
                return;
            }
            InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder()
                    .setAuthenticate(InternalAuthenticateRequest.newBuilder()
                            .setName(request.getName())
                            .setSimpleToken(login.tokenPrefix()));
            propose(entry, reply, applied -> {
                if (authorizer.store().state().revision() == login.revision()) {
                    boolean signed = !login.signedToken().isEmpty();
                    String token = signed ? login.signedToken() : applied.getToken();
                    reply.done(applied.toBuilder().setToken(token).build());
                } else if (attempt < LOGIN_ATTEMPTS_MAX) {
                    login(request, reply, attempt + 1);
                } else {
                    reply.failed(new MemberException(EtcdError.AUTH_OLD_REVISION));
                }
            });
        });
    }

    /** The second chance of a login that etcd's own passwords refuse. */
    private void askAuthenticators(AuthenticateRequest request, MemberException refusal, RecordedLogin reply) {
        ExternalLogins logins = authorizer.logins();
        if (!logins.hasAuthenticators() || !enabled()) {
            reply.failed(refusal);
            return;
        }
        // The name beside a token means nothing, so the error must not be about that user's password.
        MemberException declined =
                TokenForms.looksLikeToken(request.getPassword()) ? new MemberException(EtcdError.AUTH_FAILED) : refusal;
        logins.checkLogin(
                request.getName(),
                request.getPassword(),
                reply,
                answer ->
                        answer.ifPresentOrElse(grant -> accepted(request, grant, reply), () -> reply.failed(declined)));
    }

    private void accepted(AuthenticateRequest request, Grant grant, RecordedLogin reply) {
        reply.acceptedAs(grant);
        if (!authorizer.logins().admits(authorizer.store().state(), grant)) {
            reply.failed(new MemberException(EtcdError.AUTH_FAILED));
        } else if (grant.isSession()) {
            String secret = Sessions.newSecret();
            propose(
                    Sessions.entry(secret, grant),
                    reply,
                    applied -> reply.done(applied.toBuilder()
                            .setToken(secret + applied.getToken())
                            .build()));
        } else {
            reply.done(AuthenticateResponse.newBuilder()
                    .setHeader(header.get())
                    .setToken(request.getPassword())
                    .build());
        }
    }

    @Override
    public <T extends Message> void manage(Caller caller, Message request, T response, Reply<T> reply) {
        FieldDescriptor field = AuthEntries.field(request);
        String method = request.getDescriptorForType().getName().replaceAll("^Auth(?=User|Role)|Request$", "");
        if (guard.refused(Guard.Action.ADMINISTER, reply)) {
            return;
        }
        if (!authorizer.installed() && !(request instanceof AuthStatusRequest)) {
            reply.failed(AbsentAuthStore.notInstalled());
            return;
        }
        Requirement query = queries.requirement(request);
        if (query != null) {
            filter.admit(
                    new Call(caller, method, request, Kind.READ, query),
                    reply,
                    checked -> afterReadIndex(checked, () -> {
                        Message answer = queries.answer(authorizer.store().state(), request, header.get());
                        checked.done(as(response, answer));
                    }));
            return;
        }
        Call call = new Call(caller, method, request, Kind.WRITE, Requirement.ROOT);
        filter.admit(call, reply, checked -> {
            Step change = () -> {
                Message prepared = entries.prepare(request);
                propose(
                        guard.entry(caller).setField(field, prepared),
                        checked,
                        applied -> checked.done(as(response, withHeader(response, applied.getHeader()))));
            };
            if (AuthEntries.hasPassword(request)) {
                held.whenDecided(checked, () -> withBcrypt(checked, change));
            } else {
                run(change, checked);
            }
        });
    }

    private static Message withHeader(Message response, ResponseHeader header) {
        FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
        return response.toBuilder().setField(field, header).build();
    }

    @SuppressWarnings("unchecked") // checked against the class of the prototype
    private static <T extends Message> T as(T prototype, Message message) {
        return (T) prototype.getClass().cast(message);
    }

    private void propose(InternalRaftRequest.Builder entry, Reply<?> reply, Consumer<AuthenticateResponse> applied) {
        proposals.propose(entry, outcome -> {
            MemberException failure = outcome.failure();
            if (failure == null) {
                applied.accept((AuthenticateResponse) Objects.requireNonNull(outcome.response()));
            } else {
                reply.failed(failure);
            }
        });
    }

    private void afterReadIndex(Reply<?> reply, Step step) {
        reads.whenLinearizable(failure -> {
            if (failure == null) {
                run(step, reply);
            } else {
                reply.failed(failure);
            }
        });
    }

    private void withBcrypt(Reply<?> reply, Step step) {
        Runnable task = () -> {
            if (closed) {
                reply.failed(new MemberException(EtcdError.STOPPED));
            } else if (reply.nanosLeft() <= 0) {
                reply.failed(new MemberException(EtcdError.DEADLINE_EXCEEDED));
            } else {
                run(step, reply);
            }
        };
        if (!bcrypt.execute(task, reply::failed)) {
            reply.failed(new MemberException(closed ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS));
        }
    }

    private static void run(Step step, Reply<?> reply) {
        try {
            step.run();
        } catch (MemberException e) {
            reply.failed(e);
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("failed to serve an auth request");
            reply.failed(new MemberException(
                    EtcdError.Code.INTERNAL, "etcdserver: auth request failed; see the member's log"));
        }
    }

    @Override
    public void close() {
        closed = true;
        held.close();
        bcrypt.close();
    }

    /** Writes a login's outcome to the audit log, and a wrong password to the member's log too. */
    private final class RecordedLogin extends FilteredReply<AuthenticateResponse> {
        private volatile String user;
        private volatile String subject = "";
        private volatile String target = "";

        RecordedLogin(String user, Reply<AuthenticateResponse> reply) {
            super(reply);
            boolean secret = authorizer.store().state().rolesOf(user) == null && TokenForms.looksLikeToken(user);
            this.user = secret ? "(a token)" : user.substring(0, Math.min(user.length(), AuthEntries.NAME_BYTES_MAX));
        }

        /** Records the authenticator, and the user that it gave instead of the name that the client sent. */
        void acceptedAs(Grant grant) {
            user = grant.user();
            subject = grant.subject();
            target = "authenticator:" + grant.authenticator();
        }

        private void audit(String error) {
            AuditLog log = authorizer.store().auditLog();
            if (log != null) {
                log.add(user, subject, "Authenticate", target, error);
            }
        }

        @Override
        protected @Nullable MemberException succeeded(@Nullable AuthenticateResponse response) {
            audit("");
            return null;
        }

        @Override
        protected MemberException failure(MemberException failure) {
            if (failure.text().equals(EtcdError.AUTH_FAILED.text())) {
                filter.countRefusal();
                LOG.atWarn().addKeyValue("user", user).log("invalid authentication was requested");
            }
            audit(failure.text());
            return failure;
        }
    }
}
