apiVersion: v2
name: stator
description: A self-hosted, distributed, DynamoDB-compatible database
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
keywords: [database, dynamodb]
