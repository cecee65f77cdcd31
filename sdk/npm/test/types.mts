import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { start, type Server } from 'stillpoint';

export async function connect(): Promise<DynamoDBClient> {
  // @ts-expect-error The option is misspelled.
  await start({ seeds: 'seed' });
  const handler = async (event: { Records: { eventName?: string }[] }) => event.Records.length;
  // @ts-expect-error The trigger has no table.
  await start({ triggers: [{ handler }] });
  const triggers = [{ table: 'Notes', handler, filters: [{ eventName: ['INSERT'] }] }];
  const server: Server = await start({ seed: ['seed'], parameters: { Stage: 'test' }, triggers, log: console.log });
  console.log(new URL(server.consoleUrl));
  return new DynamoDBClient(server.clientConfig);
}
