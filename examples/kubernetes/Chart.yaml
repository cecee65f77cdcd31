apiVersion: v2
name: stillpoint
description: DynamoDB-compatible servers that keep their tables in your database
version: 0.1.0
appVersion: "0.1.0"
kubeVersion: ">=1.27.0-0"
