/** The port through which the host reaches clocks, threads and random numbers, and its implementation on the JDK. */
package io.whorl.internal.platform;
