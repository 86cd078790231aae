# The commands of the guides. Run it in an empty folder: conclave run --eager --schema-registry -- sh commands.sh
set -eu

conclave topic create orders --replication-factor 3
echo '{"type":"record","name":"Order","fields":[{"name":"total","type":"long"}]}' > order.avsc

conclave broker kill 2
conclave request disturb --api Produce --client-id billing --after-effect --disconnect
conclave status
conclave request heal
conclave broker restart 2
conclave health --brokers --exit-when-healthy --timeout 60s

echo 'a:{"total":5}' | conclave topic produce orders -K : -H trace=1
conclave topic consume orders --follow -n 1 --timeout 10s
conclave topic consume orders --offset @-5m -o json

conclave health --brokers --exit-when-healthy --timeout 30s

conclave schema check orders-value order.avsc
conclave schema register orders-value order.avsc
conclave schema show orders-value

conclave group reset-offsets billing --to earliest --topic orders
conclave clients # who is connected, and which errors each got
conclave findings # what Kafka would refuse, and harmful habits
conclave group describe billing # lag, and why the group rebalanced
