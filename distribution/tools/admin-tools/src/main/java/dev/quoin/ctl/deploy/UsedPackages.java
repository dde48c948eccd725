package dev.quoin.ctl.deploy;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Collects the packages that classes need in order to link and run. Annotations are left out, since the JVM ignores missing ones. */
final class UsedPackages extends ClassVisitor {
    /** Each package, with the first class that uses it. */
    final Map<String, String> users = new TreeMap<>();

    private String current = "";

    UsedPackages() {
        super(Opcodes.ASM9);
    }

    /** Reads a class, and returns its package. */
    String read(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        reader.accept(this, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        return packageOf(reader.getClassName());
    }

    private static String packageOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/'))).replace('/', '.');
    }

    private void use(@Nullable String internalName) {
        if (internalName != null) {
            use(Type.getObjectType(internalName));
        }
    }

    private void use(Type type) {
        switch (type.getSort()) {
            case Type.OBJECT -> users.putIfAbsent(packageOf(type.getInternalName()), current);
            case Type.ARRAY -> use(type.getElementType());
            case Type.METHOD -> {
                use(type.getReturnType());
                Stream.of(type.getArgumentTypes()).forEach(this::use);
            }
            default -> {}
        }
    }

    @Override
    public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
        current = name.replace('/', '.');
        use(parent);
        Stream.of(interfaces).forEach(this::use);
    }

    @Override
    public @Nullable FieldVisitor visitField(
            int access, String name, String descriptor, String signature, Object value) {
        use(Type.getType(descriptor));
        return null;
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, String signature, String @Nullable [] exceptions) {
        use(Type.getType(descriptor));
        Stream.ofNullable(exceptions).flatMap(Stream::of).forEach(this::use);
        return new Instructions();
    }

    private final class Instructions extends MethodVisitor {
        Instructions() {
            super(Opcodes.ASM9);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            use(type);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            use(owner);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            use(owner);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            use(Type.getType(descriptor));
            Stream.of(arguments).forEach(this::visitLdcInsn);
        }

        @Override
        public void visitLdcInsn(Object value) {
            if (value instanceof Type type) {
                use(type);
            } else if (value instanceof Handle handle) {
                use(handle.getOwner());
            }
        }

        @Override
        public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
            use(Type.getType(descriptor));
        }

        @Override
        public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
            use(type);
        }
    }
}
