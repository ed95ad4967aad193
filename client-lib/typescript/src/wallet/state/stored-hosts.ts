import type { Notes } from '../../read/corruption.js';
import { NoteCache } from '../../read/note-cache.js';
import type { HostMemory } from '../../view/agreed-hosts.js';
import { MAX_HOSTS } from '../../view/view.js';

const KEY = 'morphogen-hosts';
/** Two for each pair of parties. Those that were kept longest ago give way. */
const MAX_LISTS = 16;

/** Opens the store for the parties' hosts. There is none with Tor, and `remember: false` also deletes an earlier one. */
export async function openHosts(
  notes: Notes,
  { remember, tor }: { readonly remember?: boolean | undefined; readonly tor?: boolean | undefined },
): Promise<HostMemory | undefined> {
  if (notes instanceof NoteCache) {
    await notes.load([KEY]);
  }
  const stored = new StoredHosts(notes);
  if (remember === false) {
    stored.erase();
  }
  return remember === false || tor ? undefined : stored;
}

function isEndpoint(text: unknown): boolean {
  return typeof text === 'string' && /^[\w.:[\]-]{1,300}:\d+$/.test(text) && URL.canParse(`http://${text}`);
}

/** Storage errors are tolerated, since the wallet also works without these hosts. */
class StoredHosts implements HostMemory {
  constructor(private readonly notes: Notes) {}

  recall(key: string): readonly string[] {
    const hosts = this.load().get(key);
    return Array.isArray(hosts) && hosts.length <= MAX_HOSTS && hosts.every(isEndpoint) ? hosts : [];
  }

  keep(key: string, hosts: readonly string[]): void {
    if (this.recall(key).join() !== hosts.join()) {
      const others = [...this.load()].filter(([name]) => name !== key).slice(1 - MAX_LISTS);
      this.write(JSON.stringify(Object.fromEntries([...others, [key, hosts]])));
    }
  }

  erase(): void {
    if (this.read() !== '') {
      this.write('');
    }
  }

  private load(): Map<string, unknown> {
    try {
      return new Map(Object.entries(JSON.parse(this.read()) as object));
    } catch {
      return new Map();
    }
  }

  private read(): string {
    try {
      return this.notes.getItem(KEY) ?? '';
    } catch {
      return '';
    }
  }

  private write(text: string): void {
    try {
      this.notes.setItem(KEY, text);
    } catch {
      // The next view tries again.
    }
  }
}
