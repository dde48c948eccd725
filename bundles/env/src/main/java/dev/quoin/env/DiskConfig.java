package dev.quoin.env;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The member's setting that concerns its disk, named like etcd's flag. */
@ObjectClassDefinition(name = "Quoin disk", pid = DiskConfig.PID)
@interface DiskConfig {

    String PID = "dev.quoin.member";

    @AttributeDefinition(description = "Disable fsync; a power loss can lose acknowledged writes")
    boolean unsafe$_$no$_$fsync() default false;
}
