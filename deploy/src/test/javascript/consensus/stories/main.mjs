// Prints the light client's stories as JSON, the same at every run. The README beside the vectors has the format.
//
//   node main.mjs | gzip -9n > stories.json.gz
import { FAILOVER } from './failover.mjs';
import { FOLLOWING } from './following.mjs';
import { LYING } from './lying.mjs';
import { RESTARTING } from './restarting.mjs';
import { STARTING } from './starting.mjs';
import { CONFIG } from './story.mjs';

/** @type {Map<string, string>} the id of each reply, by its JSON */
const ids = new Map();

/** @param {object | number} reply */
function idOf(reply) {
  if (typeof reply === 'number') return reply;
  const text = JSON.stringify(reply);
  if (!ids.has(text)) ids.set(text, `m${ids.size}`);
  return ids.get(text);
}

/** @param {{ replies: Record<string, object | number> }} poll */
const withIds = (poll) => ({
  ...poll,
  replies: Object.fromEntries(Object.entries(poll.replies).map(([path, reply]) => [path, idOf(reply)])),
});

const stories = [...FOLLOWING, ...STARTING, ...RESTARTING, ...LYING, ...FAILOVER]
  .map((write) => write())
  .map(({ name, config, servers, checkpoint, maxCheckpointDays, stored, polls }) => ({
    name,
    config,
    servers,
    checkpoint,
    maxCheckpointDays,
    stored,
    polls: polls.map(withIds),
  }));
const messages = Object.fromEntries([...ids].map(([text, id]) => [id, JSON.parse(text)]));
console.log(JSON.stringify({ config: CONFIG, messages, stories }));
