# The load of SecureTraining. The cache records a method's profile only after thousands of calls.
tables: table.json
values:
  customer: {uniform: 20}
  order: {uniform: 50}
  shop: {uniform: 100}
  text: {size: 100..600}
  line: {uniform: 1000}
data:
  - table: Orders
    for-each: [customer, order]
    item: &order
      customer: C<customer>
      id: O<order>
      shop: S<shop>
      note: <text>
      paid: true
      total: {N: <line>.95}
      lines:
        - {product: P<line>, count: 1, price: 18.99, gift: false}
        - {product: P<line#2>, count: 200, price: 0.5, gift: true}
patterns:
  get:
    weight: 8
    GetItem: {TableName: Orders, Key: &key {customer: C<customer>, id: O<order>}, ConsistentRead: true}
  eventual-get:
    weight: 2
    GetItem: {TableName: Orders, Key: *key}
  query:
    weight: 4
    Query:
      TableName: Orders
      KeyConditionExpression: customer = :customer
      ExpressionAttributeValues: {":customer": C<customer>}
      ConsistentRead: true
  batch-get:
    BatchGetItem:
      RequestItems:
        Orders:
          ConsistentRead: true
          Keys:
            - {repeat: 25, customer: C<customer>, id: O<order>}
  put:
    weight: 2
    PutItem: {TableName: Orders, Item: *order}
# A busy machine may serve few requests. The build fails only if the servers hardly work.
expect: {sent: 1%, failed: 90%}
stages:
  - {rate: 50..600, for: 25s}
