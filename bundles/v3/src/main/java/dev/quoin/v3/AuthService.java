package dev.quoin.v3;

import com.google.protobuf.Message;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.v3.call.MemberSlot;
import dev.quoin.v3.call.Service;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.util.Objects;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The gRPC service Auth. */
@Component(service = BindableService.class)
public final class AuthService implements BindableService {
    private final MemberSlot slot;

    @Activate
    public AuthService(@Reference MemberSlot slot) {
        this.slot = slot;
    }

    @Override
    public ServerServiceDefinition bindService() {
        Service service = new Service(AuthGrpc.SERVICE_NAME, slot)
                .unary(
                        AuthGrpc.getAuthenticateMethod(),
                        AuthenticateRequest.getDefaultInstance(),
                        (member, caller, request, reply) -> member.auth().authenticate(request, reply));
        add(service, AuthGrpc.getAuthEnableMethod());
        add(service, AuthGrpc.getAuthDisableMethod());
        add(service, AuthGrpc.getAuthStatusMethod());
        add(service, AuthGrpc.getUserAddMethod());
        add(service, AuthGrpc.getUserGetMethod());
        add(service, AuthGrpc.getUserListMethod());
        add(service, AuthGrpc.getUserDeleteMethod());
        add(service, AuthGrpc.getUserChangePasswordMethod());
        add(service, AuthGrpc.getUserGrantRoleMethod());
        add(service, AuthGrpc.getUserRevokeRoleMethod());
        add(service, AuthGrpc.getRoleAddMethod());
        add(service, AuthGrpc.getRoleGetMethod());
        add(service, AuthGrpc.getRoleListMethod());
        add(service, AuthGrpc.getRoleDeleteMethod());
        add(service, AuthGrpc.getRoleGrantPermissionMethod());
        add(service, AuthGrpc.getRoleRevokePermissionMethod());
        return service.build();
    }

    private static <Q extends Message, R extends Message> void add(Service service, MethodDescriptor<Q, R> method) {
        R response = prototype(method.getResponseMarshaller());
        service.unary(
                method,
                prototype(method.getRequestMarshaller()),
                (member, caller, request, reply) -> member.auth().manage(caller, request, response, reply));
    }

    private static <T> T prototype(MethodDescriptor.Marshaller<T> marshaller) {
        return Objects.requireNonNull(((MethodDescriptor.PrototypeMarshaller<T>) marshaller).getMessagePrototype());
    }
}
