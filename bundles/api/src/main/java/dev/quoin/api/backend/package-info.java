/**
 * The storage of a member's replicated state, and the extension point for storage engines.
 *
 * <p>A <em>storage engine</em> implements {@link dev.quoin.api.backend.BackendFactory},
 * {@link dev.quoin.api.backend.Backend} and {@link dev.quoin.api.backend.BackendSnapshot}: ordered maps of bytes with
 * atomic batches and snapshots. A <em>store</em> is one database of an engine. The member uses its store through
 * {@link dev.quoin.api.backend.StateStore}, which the {@code backend} bundle provides. That bundle adds write
 * buffering, checksums, defragmentation and switching between engines, so an engine need not implement them.
 *
 * <p>To add an engine, register its factory as an OSGi service, and start the member with
 * {@code --storage-backend=example}. Here, {@code ExampleBackend} is your implementation of {@code Backend}, whose
 * constructor locks and opens the files:
 *
 * <pre><code>
 * &#64;Component(property = BackendFactory.NAME + "=example")
 * public final class ExampleFactory implements BackendFactory {
 *     public String name() {
 *         return "example";
 *     }
 *
 *     public boolean durable() {
 *         return true;
 *     }
 *
 *     public Backend open(Path directory) throws BackendException {
 *         try {
 *             return new ExampleBackend(directory);
 *         } catch (BackendException e) {
 *             throw e; // Already classified, such as a StoreInUseException.
 *         } catch (IOException e) {
 *             throw DamagedStoreException.classify("cannot open " + directory, e);
 *         }
 *     }
 * }
 * </code></pre>
 *
 * <p>Test an engine with {@code BackendContract} from the {@code backend-contract} artifact.
 */
@Version("1.2.1")
@NullMarked
package dev.quoin.api.backend;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
