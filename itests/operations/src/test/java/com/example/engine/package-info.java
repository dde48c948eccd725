/** A third party's storage engine, which the tests pack as a bundle. */
@NullMarked
package com.example.engine;

import org.jspecify.annotations.NullMarked;
