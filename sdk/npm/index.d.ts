export interface StartOptions {
  /** Templates, files of items, or folders to load. Paths are relative to the working directory. */
  seed?: string | URL | readonly (string | URL)[];
  /** Values for the templates' parameters, such as `{ Stage: 'test', 'AWS::StackName': 'shop' }`. */
  parameters?: Readonly<Record<string, string | number | boolean>>;
  /** The endpoint's port. By default, any free port. */
  port?: number;
  /** How many milliseconds the start, or a reset, may take. By default, five minutes. */
  timeout?: number;
  /** Receives each line that the server prints, including rejected requests. By default, only seed notes and faults appear. */
  log?: (line: string) => void;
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
  readonly clientConfig: ClientConfig;
  /** Returns all tables to the seed. If the seed has become invalid, rejects and changes nothing. */
  reset(): Promise<void>;
  /** Ends the server, whose tables are lost. Resolves once its process has exited. May be called again. */
  stop(): Promise<void>;
}

/**
 * Starts a server that keeps its tables in memory. Resolves once the seed is loaded, or rejects with the server's reason.
 * The server does not keep this process alive, and ends with it, even if this process is killed.
 */
export function start(options?: StartOptions): Promise<Server>;
