// Reads one account again and again, and prints "READER BLOCK HASH BALANCE" or "READER failed REASON". ClusterReaders starts this.
//
//   node cluster-readers.mjs CHECKOUT ADDRESS OTHER_PARTY READER=NAME...
//
// A READER whose label ends with "new" connects anew for each read. The others resume whenever the file "resume" changes.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';

const [checkout, address, other, ...readers] = process.argv.slice(2);
const { connect } = await import(join(checkout, 'client-lib/typescript/build/src/index.js'));

async function readForever([reader, name]) {
  const parties = [name, other];
  let resumed = '';
  for (let client; ; await sleep(2000)) {
    const resume = await readFile('resume', 'utf8').catch(() => '');
    if (resume !== resumed) {
      resumed = resume;
      client?.resume();
    }
    try {
      client ??= await connect({ parties, maxAgeSeconds: 0, webSocket: WebSocket });
      const { block, balance } = await client.account(address);
      console.log(`${reader} ${block.number} ${block.hash} ${balance}`);
    } catch (error) {
      console.log(`${reader} failed ${error.reason} ${error.message}`);
    }
    if (reader.endsWith('new')) {
      client?.close();
      client = undefined;
    }
  }
}

await Promise.all(readers.map((reader) => readForever(reader.split('='))));
