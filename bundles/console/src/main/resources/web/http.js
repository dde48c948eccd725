// One request to the member. No request waits for a change: without TLS, a browser has only six connections to a host
// for all its windows.
import { noAnswer, refusal } from "./failures.js";

const TIMEOUT_MILLIS = 20000;

export const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));

/**
 * Sends the `token`, if any. Without a `signal` of the caller's, gives up after a time. Only a page of the same
 * origin can add a header of its own, by which the member knows this page behind a reverse proxy.
 */
export async function send(url, { token, ...options } = {}) {
  const headers = { "Quoin-Same-Origin": "yes", ...(token && { Authorization: token }) };
  let response;
  try {
    response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MILLIS), headers, ...options });
  } catch (error) {
    throw error.name === "AbortError" ? error : noAnswer(url, options);
  }
  if (response.ok) return response;
  throw refusal(url, options, response.status, await response.text());
}
