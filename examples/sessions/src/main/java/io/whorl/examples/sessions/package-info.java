/**
 * A session store on three servers. Active users stay logged in even though a server is killed, and idle users are
 * logged out on all servers.
 *
 * <p>Entry class: {@link io.whorl.examples.sessions.Sessions}, which uses {@code io.whorl.testkit} for an in-process
 * cluster whose time can be advanced. {@link io.whorl.examples.sessions.SessionStore} is the class to copy into an
 * application.
 */
package io.whorl.examples.sessions;
