// The part of the extension API that this example uses. The package @types/chrome has all of it.
interface ChromeEvent<Listener> {
  addListener(listener: Listener): void;
}

interface StorageArea {
  get<T>(key: string): Promise<Record<string, T | undefined>>;
  set(items: object): Promise<void>;
}

declare const chrome: {
  readonly runtime: {
    sendMessage<Reply>(message: object): Promise<Reply>;
    readonly onMessage: ChromeEvent<(message: never, sender: unknown, reply: (answer: object) => void) => boolean>;
  };
  readonly storage: {
    readonly local: StorageArea;
    readonly session: StorageArea;
  };
};
