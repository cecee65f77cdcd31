apiVersion: v2
name: stillpoint
description: DynamoDB-compatible servers that keep their tables in your database
version: 0.2.0
appVersion: "0.2.0"
kubeVersion: ">=1.27.0-0"
