export interface StartOptions {
  /** Templates, files of items, or folders to load. Paths are relative to the working directory. */
  seed?: string | URL | readonly (string | URL)[];
  /** Values for the templates' parameters, such as `{ Stage: 'test', 'AWS::StackName': 'shop' }`. */
  parameters?: Readonly<Record<string, string | number | boolean>>;
  /** Functions that receive the changes of seeded tables. */
  triggers?: readonly Trigger[];
  /** The endpoint's port. By default, any free port. */
  port?: number;
  /** How many milliseconds the start, or a reset, may take. By default, five minutes. */
  timeout?: number;
  /** Receives each line that the server prints, including rejected requests. By default, only seed notes and faults appear. */
  log?: (line: string) => void;
}

export interface Trigger {
  /** A table of the seed that has a stream. */
  table: string;
  /**
   * Runs in this process, with the event that Lambda would pass, but no context. If it throws, rejects, takes over a
   * minute or returns `batchItemFailures`, it gets the failed records again.
   */
  handler(event: { Records: any[] }): unknown;
  /** Lambda's patterns, of which a record must match one, such as `{ eventName: ['INSERT'] }`. By default, all records. */
  filters?: readonly object[];
  /** The most records in one event. By default, 100. */
  batchSize?: number;
  /** A table of the seed for the records that keep failing. Its only key is the string `id`. By default, retries never end. */
  deadLetterTable?: string;
  /** How often a record is retried before it goes to `deadLetterTable`. By default, 5. */
  retries?: number;
}

/** The argument for `new DynamoDBClient(...)` of the AWS SDK. */
export interface ClientConfig {
  endpoint: string;
  region: string;
  credentials: { accessKeyId: string; secretAccessKey: string };
}

export interface Server {
  /** For example, `http://127.0.0.1:41234`. */
  readonly endpoint: string;
  /** The link to the web console. It includes the token that lets a browser read and edit the items. */
  readonly consoleUrl: string;
  readonly clientConfig: ClientConfig;
  /**
   * Waits for running handlers, and returns all tables to the seed. The triggers stay, and their undelivered records are
   * dropped. If the seed has become invalid, rejects and changes nothing.
   */
  reset(): Promise<void>;
  /** Ends the server, whose tables are lost. Resolves once its process has exited. May be called again. */
  stop(): Promise<void>;
}

/**
 * Starts a server that keeps its tables in memory. Resolves once the seed is loaded, or rejects with the server's reason.
 * The server does not keep this process alive, and ends with it, even if this process is killed.
 */
export function start(options?: StartOptions): Promise<Server>;
