package dev.quoin.api.forwarding;

import static net.bytebuddy.matcher.ElementMatchers.isAbstract;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.raft.Urgent;
import dev.quoin.api.wal.SnapshotMark;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.ClassFileVersion;
import net.bytebuddy.implementation.InvocationHandlerAdapter;
import net.bytebuddy.implementation.SuperMethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Finds the base classes and their interfaces' methods by reflection, so that it also checks those that are added later. */
final class ForwardingTest {
    /** Each has a test of its own, except for the abstract one. */
    private static final Set<String> NEVER_FORWARDED = Set.of(
            "DiskFile.appender()", "Raft.propose(byte[])", "BackendFactory.name()", "BackendFactory.fileFormat()");

    private record Call(String method, List<?> arguments) {}

    /** Ends a call at the first method that it reaches. */
    private static final class Reached extends RuntimeException {
        private static final long serialVersionUID = 1;

        Reached(Method method) {
            super(signature(method));
        }
    }

    private final List<Call> forwarded = new ArrayList<>();
    private @Nullable Object answer;

    static List<Class<?>> bases() throws Exception {
        List<Class<?>> bases = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/main/java/dev/quoin/api/forwarding"))) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString().replace(".java", "");
                if (name.startsWith("Forwarding")) {
                    bases.add(base(name.substring("Forwarding".length())));
                }
            }
        }
        return bases;
    }

    @Test
    void eachCoreServiceHasABaseClass() throws Exception {
        assertThat(bases().stream().map(base -> contract(base).getName()))
                .containsAll(
                        Stream.of(CoreService.values()).map(CoreService::type).toList());
    }

    @ParameterizedTest
    @MethodSource("bases")
    void forwardsEveryMethodWithItsArgumentsAndItsResult(Class<?> base) throws Throwable {
        Object wrapper = wrapper(base, List.of(), List.of());
        for (Method method : methods(base)) {
            if (!NEVER_FORWARDED.contains(contract(base).getSimpleName() + "." + signature(method))) {
                assertForwards(wrapper, method);
            }
        }
    }

    /** Runs each default method of the interface to learn which method it is built on. */
    @ParameterizedTest
    @MethodSource("bases")
    void noDefaultMethodBypassesAnOverrideOfTheMethodThatItIsBuiltOn(Class<?> base) throws Throwable {
        for (Method method : methods(base)) {
            Object defaults = proxy(contract(base), (self, called, arguments) -> {
                if (called.equals(method) && method.isDefault()) {
                    return InvocationHandler.invokeDefault(self, called, arguments);
                }
                throw new Reached(called);
            });
            try {
                call(defaults, method, arguments(method));
            } catch (Reached basis) {
                // The default of V2Store.watch asks for the index only to put it into its error.
                if (method.isDefault() && !method.getName().equals("watch")) {
                    assertReaches(base, method, String.valueOf(basis.getMessage()));
                }
            } catch (Exception unsupported) {
                assertThat(unsupported).isInstanceOfAny(method.getExceptionTypes());
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WriteAheadLogs | checkUnused(Path) | lock(Path)
            WriteAheadLogs | newestMark(Path) | marks(Path)
            SnapshotFiles | save(Path, Snapshot) | save(Path, SnapshotMetadata, ByteSource)
            SnapshotFiles | newest(Path, List) | newestStored(Path, List)
            DatabaseImages | readVerified(Path) | read(Path)
            Raft | propose(byte[]) | propose(List)
            MvccTxn | get(ByteString) | range(ByteString, ByteString, long, long, RangeContent)
            V2Stores | recover(byte[]) | recover(StoredBytes)
            V2Stores | copy(V2Store) | recover(StoredBytes)
            V2Store | save() | snapshot()
            PeerTransport | sendSnapshot(Message, SnapshotCargo) | sendSnapshot(Message, StoredBytes, SnapshotCargo)
            """)
    void anotherFormOfAMethodReachesItsOverride(String contract, String method, String overridden) throws Throwable {
        assertReaches(base(contract), method(base(contract), method), overridden);
    }

    @Test
    void whatCannotPassAnOverrideIsNotOffered() throws Throwable {
        assertThat(callOverriding("BackendSnapshot", "files()", "get(Bucket, byte[])"))
                .isNull();
        assertThat(callOverriding("BackendSnapshot", "files()", "scan(Bucket, byte[], byte[])"))
                .isNull();
        assertThat(callOverriding("BackendFactory", "fileFormat()", "durable()"))
                .isNull();
        assertThat(callOverriding("DiskFile", "reserve(Path, long)", "size()")).isEqualTo(false);
        assertThat(callOverriding("DiskFile", "reserve(Path, long)", "allocate(long)"))
                .isEqualTo(false);
        assertThat(callOverriding("Raft", "urgent()", "ready()")).isEqualTo(Urgent.NONE);
        assertThat(forwarded).isEmpty();

        callOverriding("WriteAheadLog", "leaveOpen(List)", "takeContent()");
        assertThat(forwarded).containsExactly(new Call("close()", List.of()));
    }

    @Test
    void anAppenderWritesThroughTheWrapperAlsoIfThatForwardsTheMethod() throws Throwable {
        DiskFile wrapper = (DiskFile) wrapper(
                ForwardingDiskFile.class,
                List.of(method(ForwardingDiskFile.class, "write(ByteBuffer, long)")),
                List.of());
        assertThatThrownBy(() -> wrapper.appender().write(ByteBuffer.allocate(1)))
                .isInstanceOf(Reached.class);

        forwarded.clear();
        ForwardingDiskFile.appenderOf((DiskFile) delegate(ForwardingDiskFile.class))
                .write(ByteBuffer.allocate(1));
        assertThat(forwarded).extracting(Call::method).containsExactly("size()", "write(ByteBuffer, long)");
    }

    /** Otherwise a wrapper that overrides two forms of a method would change the data twice. */
    @ParameterizedTest
    @MethodSource("bases")
    void anOverrideThatCallsSuperOnlyForwards(Class<?> base) throws Throwable {
        List<Method> all = methods(base).stream()
                .filter(method -> !NEVER_FORWARDED.contains(contract(base).getSimpleName() + "." + signature(method)))
                .toList();
        Object wrapper = wrapper(base, List.of(), all);
        for (Method method : all) {
            assertForwards(wrapper, method);
        }
    }

    private void assertForwards(Object wrapper, Method method) throws Throwable {
        forwarded.clear();
        @Nullable Object[] arguments = arguments(method);
        Object result = call(wrapper, method, arguments);
        assertThat(forwarded).containsExactly(new Call(signature(method), Arrays.asList(arguments)));
        assertThat(result).as(signature(method)).isEqualTo(answer);
    }

    private void assertReaches(Class<?> base, Method method, String overridden) throws Exception {
        forwarded.clear();
        Object wrapper = wrapper(base, List.of(method(base, overridden)), List.of());
        assertThatThrownBy(() -> call(wrapper, method, arguments(method)), "%s calls %s", method, overridden)
                .isInstanceOf(Reached.class)
                .hasMessage(overridden);
        assertThat(forwarded).extracting(Call::method).doesNotContain(signature(method));
    }

    private @Nullable Object callOverriding(String contract, String called, String overridden) throws Throwable {
        Class<?> base = base(contract);
        Method method = method(base, called);
        return call(wrapper(base, List.of(method(base, overridden)), List.of()), method, arguments(method));
    }

    /** Returns an instance of a new subclass, with overrides that throw {@link Reached} and overrides that call {@code super}. */
    private Object wrapper(Class<?> base, List<Method> throwing, List<Method> callingSuper) throws Exception {
        Object delegate = delegate(base);
        return new ByteBuddy(ClassFileVersion.JAVA_V17)
                .subclass(base)
                .name("com.example.Wrapper")
                .method(isAbstract())
                .intercept(InvocationHandlerAdapter.of((self, method, arguments) -> delegate))
                .method(ElementMatchers.anyOf(declared(base, throwing)))
                .intercept(InvocationHandlerAdapter.of((self, method, arguments) -> {
                    throw new Reached(method);
                }))
                .method(ElementMatchers.anyOf(declared(base, callingSuper)))
                .intercept(SuperMethodCall.INSTANCE)
                .make()
                .load(base.getClassLoader())
                .getLoaded()
                .getDeclaredConstructor()
                .newInstance();
    }

    private static Method[] declared(Class<?> base, List<Method> methods) throws NoSuchMethodException {
        List<Method> found = new ArrayList<>();
        for (Method method : methods) {
            found.add(base.getMethod(method.getName(), method.getParameterTypes()));
        }
        return found.toArray(Method[]::new);
    }

    private Object delegate(Class<?> base) {
        return proxy(contract(base), (self, method, arguments) -> {
            forwarded.add(new Call(signature(method), arguments == null ? List.of() : Arrays.asList(arguments)));
            answer = sample(method.getReturnType(), 41);
            return answer;
        });
    }

    private static @Nullable Object call(Object target, Method method, @Nullable Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static @Nullable Object[] arguments(Method method) {
        return IntStream.range(0, method.getParameterCount())
                .mapToObj(i -> sample(method.getParameterTypes()[i], i))
                .toArray();
    }

    /** Returns a value that depends on the number, so that swapped arguments are noticed. Most records are left null. */
    private static @Nullable Object sample(Class<?> type, int number) {
        byte[] bytes = {(byte) number};
        Snapshot snapshot = new Snapshot(SnapshotMetadata.EMPTY, bytes);
        Object value = Map.<Class<?>, Object>ofEntries(
                        Map.entry(boolean.class, number % 2 == 1),
                        Map.entry(int.class, number),
                        Map.entry(long.class, (long) number),
                        Map.entry(byte[].class, bytes),
                        Map.entry(String.class, "text" + number),
                        Map.entry(ByteString.class, ByteString.copyFrom(bytes)),
                        Map.entry(Path.class, Path.of("file" + number)),
                        Map.entry(List.class, List.of(number)),
                        Map.entry(Optional.class, Optional.of(number)),
                        Map.entry(ByteSource.class, StoredBytes.of(bytes)),
                        Map.entry(StoredBytes.class, StoredBytes.of(bytes)),
                        Map.entry(SnapshotMark.class, new SnapshotMark(number, 1, null)),
                        Map.entry(Snapshot.class, snapshot),
                        Map.entry(
                                Message.class,
                                Message.of(MessageType.SNAP, 1, 2, 3).withSnapshot(snapshot)))
                .get(type);
        if (value != null || !type.isInterface()) {
            return value;
        }
        return proxy(
                type,
                (self, method, arguments) -> method.getName().equals("equals")
                        ? Boolean.valueOf(System.identityHashCode(self) == System.identityHashCode(arguments[0]))
                        : sample(method.getReturnType(), 0));
    }

    private static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(ForwardingTest.class.getClassLoader(), new Class<?>[] {type}, handler);
    }

    private static Class<?> base(String contract) throws ClassNotFoundException {
        return Class.forName(ForwardingTest.class.getPackageName() + ".Forwarding" + contract);
    }

    private static Class<?> contract(Class<?> base) {
        return base.getInterfaces()[0];
    }

    private static List<Method> methods(Class<?> base) {
        return Stream.of(contract(base).getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .toList();
    }

    private static Method method(Class<?> base, String signature) {
        return methods(base).stream()
                .filter(method -> signature(method).equals(signature))
                .findFirst()
                .orElseThrow();
    }

    private static String signature(Method method) {
        return Stream.of(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", method.getName() + "(", ")"));
    }
}
