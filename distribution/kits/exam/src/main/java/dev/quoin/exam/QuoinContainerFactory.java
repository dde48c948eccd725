package dev.quoin.exam;

import java.util.Arrays;
import java.util.List;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestContainer;
import org.ops4j.pax.exam.TestContainerFactory;
import org.ops4j.pax.exam.karaf.container.internal.KarafTestContainerFactory;
import org.ops4j.pax.exam.karaf.options.KarafDistributionBaseConfigurationOption;
import org.ops4j.pax.exam.nat.internal.NativeTestContainerFactory;

/**
 * The factory that Pax Exam finds on the class path. A configuration without a {@link QuoinOption} gets Pax Exam's own Karaf
 * or native container.
 */
public final class QuoinContainerFactory implements TestContainerFactory {

    /** Creates the factory. Pax Exam calls this constructor through {@link java.util.ServiceLoader}. */
    public QuoinContainerFactory() {}

    @Override
    public TestContainer[] create(ExamSystem system) {
        QuoinOption[] quoins = system.getOptions(QuoinOption.class);
        if (quoins.length == 0) {
            return system.getOptions(KarafDistributionBaseConfigurationOption.class).length > 0
                    ? new KarafTestContainerFactory().create(system)
                    : new NativeTestContainerFactory().create(system);
        }
        if (quoins.length > 1) {
            throw new IllegalArgumentException("use one quoin() in each @Configuration method");
        }
        List<Option> others = Arrays.stream(system.getOptions(Option.class))
                .filter(option -> !(option instanceof QuoinOption))
                .toList();
        return new TestContainer[] {new QuoinContainer(quoins[0], others, true)};
    }
}
