# redis-py runs every command for JSON documents, filters, sketches and time series, with RESP 2 or 3. Commands without a method are sent with execute_command.
# Usage: python redis_py_modules.py PORT PREFIX RESP
import math
import sys
import unittest
import warnings

import redis

port, prefix, resp = sys.argv[1:]
is_resp3 = resp == "3"
client = redis.Redis("127.0.0.1", int(port), protocol=int(resp), decode_responses=True)
binary = redis.Redis("127.0.0.1", int(port), protocol=int(resp))
check = unittest.TestCase()
equal = check.assertEqual

# JSON.NUMMULTBY and TOPK.COUNT are deprecated.
warnings.simplefilter("ignore", DeprecationWarning)


def keys(family, *names):
    """The keys of one family share a slot, because some commands take several."""
    return [f"{{{prefix}:{family}}}{name}" for name in names]


def assert_fields(reply, *fields):
    """Each field is a tuple: the reply's attribute with RESP2, its map key with RESP3, and the expected value."""
    for attribute, name, value in fields:
        equal(reply[name if is_resp3 else attribute], value, name)


def refused(text):
    return check.assertRaisesRegex(redis.ResponseError, text)


def copy_in_chunks(family, source, target):
    position, chunk = family.scandump(source, 0)
    while position != 0:
        equal(family.loadchunk(target, position, chunk), b"OK")
        position, chunk = family.scandump(source, position)


def documents():
    json = client.json()
    lamp, desk, absent = keys("json", "lamp", "desk", "absent")
    first = {"name": "lämp", "price": 20, "stock": {"shop": 3, "depot": 40}, "tags": ["red", "tall"], "lit": False}
    equal(json.set(lamp, "$", first), True)
    equal(json.set(lamp, "$.colour", "red", xx=True), None)
    equal(list(json.get(lamp).items()), list(first.items()))
    equal(json.get(lamp, "$.price", "$.tags[-1:]"), {"$.price": [20], "$.tags[-1:]": ["tall"]})
    equal(json.get(lamp, '$.tags[?(@ =~ "^t")]'), ["tall"])
    equal(json.get(absent), None)
    equal(json.mset([(desk, "$", {"price": 2**63 - 1}), (lamp, "$.name", "lamp")]), True)
    equal(json.mget([lamp, absent, desk], "$.price"), [[20], None, [2**63 - 1]])
    types = ["string", "integer", "object", "array", "boolean"]
    equal(json.type(lamp, "$.*"), [types] if is_resp3 else types)

    equal(json.numincrby(lamp, "$.stock.*", 2), [5, 42])
    equal(json.nummultby(lamp, ".price", 1.125), [22.5] if is_resp3 else 22.5)
    equal(client.execute_command("JSON.NUMPOWBY", lamp, "$.stock.shop", 2), [25] if is_resp3 else "[25]")
    equal(json.toggle(lamp, "$.lit"), [1])
    equal(json.strappend(lamp, "shade", "$.name"), [9])
    equal(json.strlen(lamp, "$.*"), [9, None, None, None, None])

    equal(json.arrappend(lamp, "$.tags", "new", 7), [4])
    equal(json.arrinsert(lamp, "$.tags", 1, "brass"), [5])
    equal(json.arrindex(lamp, "$.tags", "tall"), [2])
    equal(json.arrindex(lamp, "$.tags", "tall", 3), [-1])
    equal(json.arrpop(lamp, ".tags"), 7)
    equal(json.arrtrim(lamp, "$.tags", 1, 2), [2])
    equal(json.arrlen(lamp, ".tags"), 2)
    equal(json.resp(lamp, "$.tags"), [["[", "brass", "tall"]])

    equal(json.merge(lamp, "$.stock", {"depot": None, "van": 1}), True)
    equal(json.objkeys(lamp, "$.stock"), [["shop", "van"]])
    equal(json.objlen(lamp), 5)
    check.assertGreater(json.debug("MEMORY", lamp), 0)
    check.assertIn("MEMORY", "".join(json.debug("HELP")))
    equal(json.clear(lamp, "$.stock.*"), 2)
    equal(json.delete(lamp, "$..van"), 1)

    # redis-py's forget() sends JSON.DEL, so send JSON.FORGET directly.
    equal(client.execute_command("JSON.FORGET", desk), 1)
    with refused("line 1 column 9"):
        client.execute_command("JSON.SET", lamp, "$", '{"name":}')
    last = {"name": "lampshade", "price": 22.5, "stock": {"shop": 0}, "tags": ["brass", "tall"], "lit": True}
    equal(json.pipeline().get(lamp, "$").exists(desk).execute(), [[last], 0])


def bloom_filters():
    bf = client.bf()
    seen, copy, absent = keys("bf", "seen", "copy", "absent")
    equal(bf.create(seen, 0.001, 500, expansion=4), True)
    with refused("item exists"):
        bf.create(seen, 0.001, 500)
    equal(bf.add(seen, "ash"), 1)
    equal(bf.madd(seen, "ash", "birch"), [0, 1])
    equal(bf.insert(seen, ["cedar", "birch"], noCreate=True), [1, 0])
    with refused("not found"):
        bf.insert(absent, ["cedar"], noCreate=True)
    check.assertIs(bf.exists(seen, "cedar"), True if is_resp3 else 1)
    equal(bf.card(seen), 3)
    assert_fields(
        bf.info(seen),
        ("capacity", "Capacity", 500),
        ("filterNum", "Number of filters", 1),
        ("insertedNum", "Number of items inserted", 3),
        ("expansionRate", "Expansion rate", 4),
    )
    copy_in_chunks(binary.bf(), seen, copy)
    equal(bf.mexists(copy, "ash", "oak", "cedar"), [1, 0, 1])
    equal(client.execute_command("BF.DEBUG", copy)[0], "size:3")


def cuckoo_filters():
    cf = client.cf()
    seen, copy = keys("cf", "seen", "copy")
    equal(cf.create(seen, 1024, expansion=2, bucket_size=4, max_iterations=30), True)
    equal(cf.add(seen, "ash"), 1)
    equal(cf.addnx(seen, "ash"), 0)
    equal(cf.insert(seen, ["ash", "birch"]), [1, 1])
    equal(cf.insertnx(seen, ["birch", "cedar"]), [0, 1])
    equal(cf.count(seen, "ash"), 2)
    equal(cf.delete(seen, "birch"), 1)
    check.assertIs(cf.exists(seen, "birch"), False if is_resp3 else 0)
    assert_fields(
        cf.info(seen),
        ("bucketNum", "Number of buckets", 256),
        ("filterNum", "Number of filters", 1),
        ("insertedNum", "Number of items inserted", 3),
        ("deletedNum", "Number of items deleted", 1),
        ("bucketSize", "Bucket size", 4),
        ("expansionRate", "Expansion rate", 2),
        ("maxIteration", "Max iterations", 30),
    )
    equal(client.execute_command("CF.COMPACT", seen), "OK")
    copy_in_chunks(binary.cf(), seen, copy)
    equal(cf.mexists(copy, "ash", "birch", "cedar"), [1, 0, 1])
    check.assertIn("buckets:256 items:3", client.execute_command("CF.DEBUG", copy))


def count_min_sketches():
    cms = client.cms()
    monday, tuesday, total, estimated = keys("cms", "monday", "tuesday", "total", "estimated")
    for key in monday, tuesday, total:
        equal(cms.initbydim(key, 500, 4), True)
    equal(cms.incrby(monday, ["tea", "milk"], [4, 1]), [4, 1])
    equal(cms.incrby(tuesday, ["tea"], [2]), [2])
    equal(cms.merge(total, 2, [monday, tuesday], [1, 10]), True)
    equal(cms.query(total, "tea", "milk", "rum"), [24, 1, 0])
    equal([cms.info(total)[name] for name in ("width", "depth", "count")], [500, 4, 25])
    equal(cms.initbyprob(estimated, 0.01, 0.01), True)
    equal([cms.info(estimated)[name] for name in ("width", "depth", "count")], [200, 7, 0])


def top_k():
    topk = client.topk()
    [drinks] = keys("topk", "drinks")
    equal(topk.reserve(drinks, 2, 100, 4, 0.75), True)
    equal(topk.add(drinks, "tea", "milk"), [None, None])
    equal(topk.incrby(drinks, ["tea", "rum"], [5, 3]), [None, "milk"])
    equal(topk.query(drinks, "tea", "milk"), [1, 0])
    equal(topk.count(drinks, "tea", "milk", "gin"), [6, 1, 0])
    equal(topk.list(drinks), ["tea", "rum"])
    equal(topk.list(drinks, withcount=True), ["tea", 6, "rum", 3])
    equal([topk.info(drinks)[name] for name in ("k", "width", "depth", "decay")], [2, 100, 4, 0.75 if is_resp3 else "0.75"])


def t_digests():
    tdigest = client.tdigest()
    times, merged = keys("tdigest", "times", "merged")
    equal(tdigest.create(times, 200), True)
    equal(tdigest.add(times, [30, 10, 50, 20, 40]), "OK")
    equal(tdigest.min(times), 10)
    equal(tdigest.max(times), 50)
    equal(tdigest.quantile(times, 0, 0.5, 1), [10, 30, 50])
    equal(tdigest.cdf(times, 5, 30, 60), [0, 0.5, 1])
    equal(tdigest.rank(times, 5, 20, 60), [-1, 1, 5])
    equal(tdigest.revrank(times, 5, 20, 60), [5, 3, -1])
    equal(tdigest.byrank(times, 0, 1, 5), [10, 20, math.inf])
    equal(tdigest.byrevrank(times, 0, 1, 5), [50, 40, -math.inf])
    equal(tdigest.trimmed_mean(times, 0, 0.4), 15)
    equal(tdigest.merge(merged, 2, times, times, compression=50), "OK")
    info = tdigest.info(merged)
    assert_fields(info, ("compression", "Compression", 50))
    equal(info["Observations"] if is_resp3 else info.merged_weight + info.unmerged_weight, 10)
    equal(tdigest.reset(times), "OK")
    check.assertTrue(math.isnan(tdigest.min(times)))


def time_series():
    ts = client.ts()
    heat, hourly = keys("ts", "heat", "hourly")
    owner = [f"owner={prefix}"]

    def samples(reply):
        return [tuple(sample) for sample in reply]

    def last_field(reply):
        return (reply if is_resp3 else reply[0])[heat][-1]

    equal(ts.create(heat, retention_msecs=5000, labels={"owner": prefix}), True)
    equal(ts.create(hourly, uncompressed=True), True)
    equal(ts.alter(heat, duplicate_policy="last"), True)
    equal(ts.createrule(heat, hourly, "avg", 10), True)
    equal(ts.add(heat, 1, 0.5), 1)
    equal(ts.madd([(heat, 2, 1.5), (heat, 11, 3)]), [2, 11])
    equal(ts.incrby(heat, 2, timestamp=12), 12)
    equal(ts.decrby(heat, 1, timestamp=13), 13)
    equal(tuple(ts.get(hourly, latest=True)), (10, 4))
    equal(samples(ts.range(heat, "-", "+", aggregation_type="min", bucket_size_msec=10)), [(0, 0.5), (10, 3)])
    equal(samples(ts.revrange(heat, "-", "+", count=1)), [(13, 4)])
    equal(samples(last_field(ts.mrange(0, 2, owner, with_labels=True))), [(1, 0.5), (2, 1.5)])
    equal(samples(last_field(ts.mrevrange(0, 2, owner))), [(2, 1.5), (1, 0.5)])
    equal(last_field(ts.mget(owner)), [13, 4] if is_resp3 else 4)
    equal(list(ts.queryindex(owner)), [heat])
    assert_fields(ts.info(heat), ("total_samples", "totalSamples", 5), ("labels", "labels", {"owner": prefix}))
    equal(ts.delete(heat, 12, 13), 2)
    equal(ts.deleterule(heat, hourly), True)


for family in documents, bloom_filters, cuckoo_filters, count_min_sketches, top_k, t_digests, time_series:
    family()
print("done")
