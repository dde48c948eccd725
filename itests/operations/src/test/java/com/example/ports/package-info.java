/** The bundle of a third party whose service breaks the check after an update, which the tests pack. */
@NullMarked
package com.example.ports;

import org.jspecify.annotations.NullMarked;
