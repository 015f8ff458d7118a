# Passes, because a suffix spreads the open orders over 20 keys of the index. See docs/start/hot-partition.md.
name: Sharded shop
tables: table.json
values:
  customer: {uniform: 100}
  order: {sequence: 1, digits: 8}
  shard: {uniform: 20}
  now: {time: iso}
  details: {size: 200..600}
data:
  - table: Shop
    for-each: customer
    item: {PK: CUSTOMER#<customer>, SK: PROFILE, details: <details>}
  - table: Shop
    count: 100
    item: &order {PK: CUSTOMER#<customer>, SK: ORDER#<order>, GSI1PK: OPEN#<shard>, GSI1SK: <now>, details: <details>}
patterns:
  place-order:
    weight: 10
    PutItem: {TableName: Shop, Item: *order}
  view-profile:
    weight: 9
    GetItem: {TableName: Shop, Key: {PK: CUSTOMER#<customer>, SK: PROFILE}}
  open-orders:
    weight: 1
    Query:
      TableName: Shop
      IndexName: ByStatus
      KeyConditionExpression: GSI1PK = :status
      ExpressionAttributeValues: {":status": OPEN#<shard>}
      Limit: 10
stages:
  - {rate: 1000..4000, for: 4s}
  - {rate: 4000, for: 10s}
scale: 100
attempts: 1
expect:
  throttled: 0
