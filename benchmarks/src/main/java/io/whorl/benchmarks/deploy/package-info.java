/** The suite {@code deploy}, which replaces the processes of a cluster under load. Start with {@link io.whorl.benchmarks.deploy.RollingDeployment}. */
package io.whorl.benchmarks.deploy;
