/**
 * JUnit 5 contract tests for storage engines. To test an engine, extend
 * {@link dev.quoin.backend.contract.BackendContract} and each other contract class that applies to it:
 *
 * <pre>{@code
 * class MyEngineTest extends BackendContract {
 *     protected BackendFactory factory() {
 *         return new MyEngineFactory();
 *     }
 * }
 * }</pre>
 */
@NullMarked
package dev.quoin.backend.contract;

import org.jspecify.annotations.NullMarked;
