import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { start, type Server } from 'stillpoint';

export async function connect(): Promise<DynamoDBClient> {
  // @ts-expect-error The option is misspelled.
  await start({ seeds: 'seed' });
  const server: Server = await start({ seed: ['seed'], parameters: { Stage: 'test' }, log: console.log });
  return new DynamoDBClient(server.clientConfig);
}
