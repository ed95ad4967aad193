"""Uses an RPC URL with web3.py, and prints what it saw as JSON. The wallet suite's cases/web3py.mjs starts this.

    wallet.py read|send|subscribe URL INPUT_AS_JSON
"""

import asyncio
import json
import os
import sys
from typing import Any
from urllib.parse import urlsplit

from web3 import AsyncWeb3, HTTPProvider, Web3, WebSocketProvider
from web3.exceptions import ContractLogicError

Json = dict[str, Any]

# Time limits only keep a failure from hanging.
TIMEOUT_SECONDS = 600


def allow_only(url: str) -> None:
    """Ends the process before it contacts anything but this URL. The library could catch an exception."""
    allowed = (urlsplit(url).hostname, urlsplit(url).port)

    def audit(event: str, args: tuple[Any, ...]) -> None:
        if event in ("socket.connect", "socket.getaddrinfo"):
            target = args[1][:2] if event == "socket.connect" else args[:2]
            if target != allowed:
                print(f"web3.py has tried to reach {target}", file=sys.stderr, flush=True)
                os._exit(1)

    sys.addaudithook(audit)


def connect(url: str) -> Web3:
    return Web3(HTTPProvider(url, request_kwargs={"timeout": TIMEOUT_SECONDS}))


def read(url: str, given: Json) -> Json:
    w3 = connect(url)
    holder = given["holder"]
    token = w3.eth.contract(given["token"], abi=given["abi"])
    with w3.batch_requests() as batch:
        batch.add(w3.eth.get_balance(holder))
        batch.add(token.functions.balanceOf(holder))
        balances = batch.execute()
    reason = None
    try:
        token.functions.transfer(holder, 2**255).call({"from": holder})
    except ContractLogicError as revert:
        reason = revert.message
    return {
        "chainId": w3.eth.chain_id,
        "balances": [str(balance) for balance in balances],
        "reason": reason,
        "block": w3.eth.get_block("latest", full_transactions=True),
    }


def send(url: str, given: Json) -> Json:
    w3 = connect(url)
    user = w3.eth.account.from_key(given["key"])
    token = w3.eth.contract(given["token"], abi=given["abi"])
    transaction = token.functions.transfer(given["payee"], 7).build_transaction(
        {"from": user.address, "nonce": w3.eth.get_transaction_count(user.address, "pending")}
    )
    sent = w3.eth.send_raw_transaction(user.sign_transaction(transaction).raw_transaction)
    receipt = w3.eth.wait_for_transaction_receipt(sent, TIMEOUT_SECONDS)
    events = token.events.Transfer.get_logs({"from": user.address}, from_block=receipt["blockNumber"])
    return {"status": receipt["status"], "values": [event["args"]["value"] for event in events]}


def subscribe(url: str, _given: Json) -> Json:
    async def next_head() -> Json:
        async with AsyncWeb3(WebSocketProvider(url, request_timeout=TIMEOUT_SECONDS)) as w3:
            subscription = await w3.eth.subscribe("newHeads")
            head = (await anext(w3.socket.process_subscriptions()))["result"]
            return {"head": head, "unsubscribed": await w3.eth.unsubscribe(subscription)}

    return asyncio.run(next_head())


def main(action: str, url: str, given: str) -> None:
    allow_only(url)
    actions = {"read": read, "send": send, "subscribe": subscribe}
    print(Web3.to_json(actions[action](url, json.loads(given))))


if __name__ == "__main__":
    main(*sys.argv[1:])
