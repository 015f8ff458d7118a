service: shop
provider:
  name: aws
  environment:
    SECRET: ${ssm:/shop/secret}
    TABLE: ${self:service}-${opt:stage, 'dev'}
custom:
  ttl: expires
  dynamodb:
    seed:
      sample:
        sources:
          - table: ${self:provider.environment.TABLE}
            sources: [./seeds/plain.json]
      typed:
        sources:
          - table: ${self:provider.environment.TABLE}
            rawsources: [./seeds/typed.json]
resources:
  - ${file(./tables.yml)}
  - Resources:
      Queue:
        Type: AWS::SQS::Queue
        Properties: ${file(./queue.js):properties}
      Orders:
        Properties:
          BillingMode: PAY_PER_REQUEST
    extensions:
      Orders:
        Properties:
          TimeToLiveSpecification:
            AttributeName: ${self:custom.ttl}
            Enabled: true
