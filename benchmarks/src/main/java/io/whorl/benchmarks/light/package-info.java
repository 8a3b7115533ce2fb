/**
 * The load and the report of the suite {@code light}, which measures what an embedded node costs at ordinary rates. Entry
 * class: {@link io.whorl.benchmarks.light.LightLoad}. The suite's main class is in the module {@code peers}.
 */
package io.whorl.benchmarks.light;
