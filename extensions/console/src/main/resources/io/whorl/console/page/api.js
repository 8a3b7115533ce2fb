// Requests to the console's server. The paths are relative, so they carry the token of the page's address.

/** Returns the JSON of an endpoint, or throws an error whose message is meant for the user. */
export async function get(endpoint, parameters = {}) {
  let response;
  try {
    response = await fetch(`api/${endpoint}?${new URLSearchParams(parameters)}`);
  } catch {
    throw new Error('The console does not respond. This page shows the last known state, and keeps trying.');
  }
  if (!response.ok) {
    throw new Error(await response.text());
  }
  return response.json();
}
