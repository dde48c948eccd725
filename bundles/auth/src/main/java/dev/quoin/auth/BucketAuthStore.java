package dev.quoin.auth;

import com.google.common.base.Suppliers;
import dev.quoin.api.auth.AuditLog;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.auth.Login;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Clock;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.authpb.User;
import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The accounts in the store's buckets, with the passwords and tokens that prove who a caller is. */
final class BucketAuthStore implements AuthStore {
    private static final Logger LOG = LoggerFactory.getLogger(BucketAuthStore.class);
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final int TOKEN_PREFIX_LETTERS = 16;

    private final Supplier<RandomGenerator> random;
    private final Passwords passwords;
    private final Tokens tokens;
    private final @Nullable AuditFile audit;
    private volatile Accounts accounts;

    BucketAuthStore(StateStore store, AuthOptions options, Clock clock, Supplier<RandomGenerator> source)
            throws IOException {
        random = Suppliers.memoize(source::get);
        passwords = new Passwords(options.bcryptCost(), random);
        tokens = TokenOptions.open(options, clock);
        accounts = AuthBuckets.read(store);
        audit = options.auditLog().isEmpty() ? null : AuditFile.open(Path.of(options.auditLog()), clock);
    }

    @Override
    public AuthState state() {
        return accounts;
    }

    @Override
    public String apply(StoreTxn txn, InternalRaftRequest entry, long index, CompatibilityLevel rules)
            throws MemberException {
        Accounts before = accounts;
        if (entry.hasAuthenticate()) {
            InternalAuthenticateRequest login = entry.getAuthenticate();
            if (passwordOwner(before, login.getName()).getOptions().getNoPassword()) {
                throw new MemberException(EtcdError.AUTH_FAILED);
            }
            long named = rules == CompatibilityLevel.V3_4 ? index : index - 1;
            return tokens.assign(login.getName(), login.getSimpleToken(), named);
        }
        Accounts after = new AccountChange(before, txn, passwords, rules).apply(entry);
        if (entry.hasAuthDisable()) {
            tokens.revokeAll();
        } else if (entry.hasAuthUserDelete()) {
            revoke(Set.of(entry.getAuthUserDelete().getName()));
        } else if (entry.hasAuthUserChangePassword()) {
            revoke(Set.of(entry.getAuthUserChangePassword().getName()));
        }
        accounts = after;
        return "";
    }

    @Override
    public void reload(StateStore store) throws IOException {
        Accounts before = accounts;
        Accounts after = AuthBuckets.read(store);
        Set<String> changed = new HashSet<>();
        before.userRecords().forEach((name, user) -> {
            User now = after.userRecords().get(name);
            if (!after.enabled() || now == null || !now.getPassword().equals(user.getPassword())) {
                changed.add(name);
            }
        });
        revoke(changed);
        accounts = after;
    }

    private void revoke(Set<String> users) {
        tokens.revoke(users);
        passwords.forget(users);
    }

    @Override
    public @Nullable Identity identify(String token) {
        return tokens.identify(token, accounts.revision());
    }

    @Override
    public long issuedAt(String token) {
        return SimpleTokens.index(token);
    }

    @Override
    public boolean signsTokens() {
        return tokens instanceof JwtTokens;
    }

    @Override
    public void verify(String token) {
        tokens.verify(token);
    }

    @Override
    public void reloadKeys() {
        tokens.reloadKeys();
    }

    @Override
    public Login login(String name, String password) throws MemberException {
        Accounts now = accounts;
        User user = passwordOwner(now, name);
        if (user.getOptions().getNoPassword()) {
            throw Passwords.noPasswordUser();
        }
        if (!passwords.matches(name, password, user.getPassword())) {
            LOG.atInfo().addKeyValue("user-name", name).log("invalid password");
            throw new MemberException(EtcdError.AUTH_FAILED);
        }
        StringBuilder prefix = new StringBuilder();
        for (int i = 0; i < TOKEN_PREFIX_LETTERS; i++) {
            prefix.append(LETTERS.charAt(random.get().nextInt(LETTERS.length())));
        }
        return new Login(now.revision(), prefix.toString(), tokens.sign(name, now.revision()));
    }

    private static User passwordOwner(Accounts accounts, String name) throws MemberException {
        if (!accounts.enabled()) {
            throw new MemberException(EtcdError.AUTH_NOT_ENABLED);
        }
        User user = accounts.userRecords().get(name);
        if (user == null) {
            throw new MemberException(EtcdError.AUTH_FAILED);
        }
        return user;
    }

    @Override
    public String hash(String password) {
        return Base64.getEncoder().encodeToString(passwords.hash(password).toByteArray());
    }

    @Override
    public @Nullable AuditLog auditLog() {
        return audit;
    }

    @Override
    public void close() {
        tokens.revokeAll();
        if (audit != null) {
            audit.close();
        }
    }
}
