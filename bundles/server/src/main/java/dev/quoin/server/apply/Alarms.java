package dev.quoin.server.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmResponse;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The raised alarms, replicated. Changing belongs to the apply thread; reading to any thread. */
public final class Alarms {

    private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);
    private static final byte[] NO_VALUE = {};

    /**
     * A field that etcd's {@code AlarmRequest} does not have. It marks an alarm as temporary: raised for a full disk or heap, and
     * to be disarmed without an operator. etcd skips the field.
     */
    private static final int TEMPORARY_FIELD = 1000;

    /** The value of a temporary alarm in its bucket, of which etcd reads only the keys. */
    private static final byte[] TEMPORARY_VALUE = {1};

    private final BooleanSupplier ignoresNone;
    private volatile List<AlarmMember> raised = List.of();
    private final Set<AlarmMember> temporary = ConcurrentHashMap.newKeySet();

    /** @param ignoresNone whether raising {@code NONE} does nothing now, as in etcd from 3.5 on */
    public Alarms(BooleanSupplier ignoresNone) {
        this.ignoresNone = ignoresNone;
    }

    /** Reads the alarms that the store holds. */
    public void load(StateStore store) throws IOException {
        List<AlarmMember> found = new ArrayList<>();
        temporary.clear();
        try (BackendSnapshot snapshot = store.pin();
                BackendSnapshot.Cursor cursor = snapshot.scan(Bucket.ALARM, NO_VALUE, null)) {
            while (cursor.next()) {
                AlarmMember alarm = AlarmMember.parseFrom(cursor.key());
                found.add(alarm);
                if (Arrays.equals(cursor.value(), TEMPORARY_VALUE)) {
                    temporary.add(alarm);
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("the alarm bucket holds a key that is not an alarm", e);
        }
        raised = List.copyOf(found);
    }

    /** The alarms of a type; {@code NONE} for all. */
    public List<AlarmMember> get(AlarmType type) {
        return get(type.getNumber());
    }

    // By number, because a member of a later version may raise an alarm that this one has no name for.
    private List<AlarmMember> get(int type) {
        List<AlarmMember> all = raised;
        return type == AlarmType.NONE.getNumber()
                ? all
                : all.stream().filter(alarm -> alarm.getAlarmValue() == type).toList();
    }

    /** {@code NOSPACE}; the number of an alarm that has no name here. */
    public static String name(AlarmMember alarm) {
        return alarm.getAlarm() == AlarmType.UNRECOGNIZED
                ? Integer.toString(alarm.getAlarmValue())
                : alarm.getAlarm().name();
    }

    /** Whether any member has raised this alarm. */
    public boolean raised(AlarmType type) {
        List<AlarmMember> all = raised;
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).getAlarm() == type) {
                return true;
            }
        }
        return false;
    }

    /** Whether this alarm is raised, and was last raised by a request from {@link #asTemporary}. */
    public boolean temporary(AlarmMember alarm) {
        return temporary.contains(alarm);
    }

    /** Marks a request, so that every member knows that its alarm may be disarmed without an operator. */
    public static AlarmRequest asTemporary(AlarmRequest request) {
        UnknownFieldSet.Field set =
                UnknownFieldSet.Field.newBuilder().addVarint(1).build();
        return request.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(TEMPORARY_FIELD, set)
                        .build())
                .build();
    }

    /** Lists, raises or disarms alarms; the response has no header yet. */
    AlarmResponse.Builder apply(StoreTxn txn, AlarmRequest request) {
        AlarmResponse.Builder response = AlarmResponse.newBuilder();
        AlarmMember subject = AlarmMember.newBuilder()
                .setMemberID(request.getMemberID())
                .setAlarmValue(request.getAlarmValue())
                .build();
        switch (request.getAction()) {
            case GET -> response.addAllAlarms(get(request.getAlarmValue()));
            case ACTIVATE -> {
                if (isNothing(subject)) {
                    break;
                }
                boolean marked = request.getUnknownFields().hasField(TEMPORARY_FIELD);
                boolean markChanged = marked ? temporary.add(subject) : temporary.remove(subject);
                if (markChanged || !raised.contains(subject)) {
                    txn.put(Bucket.ALARM, subject.toByteArray(), marked ? TEMPORARY_VALUE : NO_VALUE);
                }
                if (!raised.contains(subject)) {
                    List<AlarmMember> more = new ArrayList<>(raised);
                    more.add(subject);
                    raised = List.copyOf(more);

                    log("alarm raised", subject);
                }
                response.addAlarms(subject);
            }
            case DEACTIVATE -> {
                if (raised.contains(subject)) {
                    List<AlarmMember> less = new ArrayList<>(raised);
                    less.remove(subject);
                    raised = List.copyOf(less);
                    temporary.remove(subject);
                    txn.delete(Bucket.ALARM, subject.toByteArray());
                    log("alarm disarmed", subject);
                    response.addAlarms(subject);
                }
            }
            case UNRECOGNIZED -> {}
        }
        return response;
    }

    /** An alarm of no kind and no member would be stored under an empty key, which crashes every etcd 3.4 member. */
    private boolean isNothing(AlarmMember alarm) {
        return alarm.getAlarm() == AlarmType.NONE && (alarm.getMemberID() == 0 || ignoresNone.getAsBoolean());
    }

    private static void log(String what, AlarmMember alarm) {
        LOG.atWarn()
                .addKeyValue("alarm", name(alarm))
                .addKeyValue("from", Long.toHexString(alarm.getMemberID()))
                .log(what);
    }
}
