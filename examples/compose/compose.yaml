services:
  stillpoint:
    image: stillpoint
    # The image is built locally; a registry's image of that name would be someone else's.
    pull_policy: never
    # The tables are kept in the volume. Add --in-memory to start empty every time.
    command: [--no-auth, --instant-tables]
    ports:
      # Without authentication, publish the port only to this machine.
      - 127.0.0.1:8000:8000
      - 127.0.0.1:9800:9800
    volumes:
      - tables:/var/lib/stillpoint
    stop_grace_period: 30s

  # Stands for your application.
  app:
    image: amazon/aws-cli
    profiles: [app]
    command: [dynamodb, list-tables]
    environment:
      AWS_ENDPOINT_URL: http://stillpoint:8000
      AWS_DEFAULT_REGION: us-east-1
      AWS_ACCESS_KEY_ID: local
      AWS_SECRET_ACCESS_KEY: local
    depends_on:
      stillpoint:
        condition: service_healthy

volumes:
  tables:
