package com.example.visits.test;

import static dev.quoin.exam.QuoinOption.quoin;
import static org.junit.Assert.assertEquals;
import static org.ops4j.pax.exam.CoreOptions.options;

import com.example.visits.Visits;
import java.nio.file.Path;
import javax.inject.Inject;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.junit.PaxExam;

@RunWith(PaxExam.class)
public class VisitsTest {
    @Inject
    Visits visits;

    @Configuration
    public Option[] configuration() {
        return options(quoin().features("api-v3", "storage-memory", "client").bundles(Path.of("target/classes")));
    }

    @Test
    public void countsEachVisit() {
        visits.record("home");
        visits.record("home");
        assertEquals(2, visits.count("home"));
    }
}
