package dev.quoin.exam;

import java.io.IOException;
import java.util.List;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestContainer;
import org.osgi.framework.BundleException;

/** One run of one kind of container. The methods are called once each, in this order. */
interface Launch {

    /** The standard options that provision Quoin. */
    List<Option> options() throws IOException;

    TestContainer create(ExamSystem system) throws IOException, ReflectiveOperationException;

    /** Completes what options cannot express, in the running container. */
    void started(TestContainer container) throws IOException, BundleException;

    /** Also after a start that failed. */
    void stopped();
}
