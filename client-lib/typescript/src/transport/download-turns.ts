import { Turns } from '../turns.js';

export const BLOCKS_AT_ONCE = 4;

/**
 * Limits the downloads of blocks, since retries would otherwise fill a slow line until none ends in time. The first
 * attempt at a new head never waits.
 */
export class DownloadTurns {
  private readonly turns = new Turns(BLOCKS_AT_ONCE);
  private newest = -1;

  run<T>(block: number, download: () => Promise<T>): Promise<T> {
    if (block <= this.newest) {
      return this.turns.run(download);
    }
    this.newest = block;
    return download();
  }
}
