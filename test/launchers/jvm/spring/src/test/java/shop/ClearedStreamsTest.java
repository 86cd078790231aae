// A clear would leave the local state, so this application is restarted too.
package shop;

import conclave.ConclaveTest;

@ConclaveTest(topics = {"orders", "totals"}, brokers = 1, betweenTests = "clear")
class ClearedStreamsTest extends StreamsTest {}
