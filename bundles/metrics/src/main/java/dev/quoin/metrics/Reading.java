package dev.quoin.metrics;

import dev.quoin.common.errors.SafeCaller;
import java.util.function.DoubleSupplier;

/**
 * A value that is read when the page is printed; a supplier that fails reads as NaN and does not spoil the page.
 *
 * @param owner the object that registered it
 */
record Reading(DoubleSupplier value, Object owner) implements Series {

    @Override
    public void print(TextPage page, String name, Labels labels) {
        double read = SafeCaller.call(value::getAsDouble, e -> Double.NaN);
        page.sample(name, labels.text(), read);
    }
}
