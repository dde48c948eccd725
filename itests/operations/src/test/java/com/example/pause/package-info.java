/** The bundle of a third party that pauses an operation, which the tests pack. */
@NullMarked
package com.example.pause;

import org.jspecify.annotations.NullMarked;
