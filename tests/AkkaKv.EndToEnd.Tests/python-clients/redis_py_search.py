# redis-py creates, changes and searches indexes, with RESP 2 or 3. It parses RESP2 replies into objects, and returns RESP3 maps unchanged.
# Usage: python redis_py_search.py PORT RESP
import struct
import sys
import unittest
import warnings

import redis
from redis.commands.search import reducers
from redis.commands.search.aggregation import AggregateRequest, Cursor, Desc
from redis.commands.search.field import GeoField, GeoShapeField, NumericField, TagField, TextField, VectorField
from redis.commands.search.hybrid_query import HybridPostProcessingConfig, HybridQuery, HybridSearchQuery, HybridVsimQuery
from redis.commands.search.index_definition import IndexDefinition
from redis.commands.search.query import GeoFilter, NumericFilter, Query
from redis.commands.search.suggestion import Suggestion

port, resp = sys.argv[1:]
is_resp3 = resp == "3"
client = redis.Redis("127.0.0.1", int(port), protocol=int(resp), decode_responses=True)
prefix = f"py-search-{resp}:"
index = client.ft(f"{prefix}index")
check = unittest.TestCase()
equal = check.assertEqual

# redis-py calls its hybrid search experimental.
warnings.filterwarnings("ignore", message=".*experimental")


def vector(*numbers):
    return struct.pack(f"<{len(numbers)}d", *numbers)


def refused(text):
    return check.assertRaisesRegex(redis.ResponseError, text)


def search(query, field="price", through=index, **parameters):
    """The total, and each document's name with one of its fields."""
    reply = through.search(query.return_field(field), parameters or None)
    if is_resp3:
        return reply["total_results"], [(row["id"].removeprefix(prefix), row["extra_attributes"][field]) for row in reply["results"]]
    return reply.total, [(document.id.removeprefix(prefix), document[field]) for document in reply.docs]


def rows(reply):
    if is_resp3:
        return [row["extra_attributes"] for row in reply["results"]]
    return [dict(zip(row[::2], row[1::2])) for row in reply.rows]


def read_batch(request):
    """The rows of one batch, and the cursor's id."""
    reply = index.aggregate(request)
    return (rows(reply[0]), reply[1]) if is_resp3 else (rows(reply), reply.cursor.cid)


def create():
    fields = [
        TextField("title", weight=2),
        TagField("kind"),
        NumericField("price", sortable=True),
        GeoField("shop"),
        VectorField("embedding", "FLAT", {"TYPE": "FLOAT64", "DIM": 2, "DISTANCE_METRIC": "L2"}),
    ]
    equal(index.create_index(fields, definition=IndexDefinition(prefix=[prefix])), "OK")
    with refused("Index already exists"):
        index.create_index(fields)
    for name, title, kind, price, stock, shop, embedding in [
        ("lamp", "bright reading lamp", "light", 20, 3, "13.4,52.52", (0, 0)),
        ("torch", "torch that reads maps", "light", 10, 0, "13.06,52.4", (1, 0)),
        ("desk", "oak desk", "furniture", 200, 1, "2.35,48.86", (0, 2)),
        ("chair", "oak chair for reading", "furniture", 80, 0, "13.4,52.52", (3, 0)),
        ("rug", "red rug", "textile", 50, 7, "12.5,41.9", (4, 4)),
    ]:
        client.hset(prefix + name, mapping={"title": title, "kind": kind, "price": price, "stock": stock, "shop": shop, "embedding": vector(*embedding)})
    info = index.info()
    equal((info["index_name"], int(info["num_docs"]), int(info["hash_indexing_failures"]), len(info["attributes"])), (index.index_name, 5, 0, 5))


def find():
    equal(search(Query("read").sort_by("price", asc=False).paging(1, 2)), (3, [("lamp", "20"), ("torch", "10")]))
    equal(search(Query("reads").verbatim()), (1, [("torch", "10")]))
    equal(search(Query("bright lamp").slop(0)), (0, []))
    equal(search(Query("bright lamp").slop(1).in_order().limit_fields("title")), (1, [("lamp", "20")]))
    equal(search(Query("oak | chair").scorer("BM25STD").with_scores()), (2, [("chair", "80"), ("desk", "200")]))
    equal(search(Query("@kind:{$kind} @price:[(10 +inf]"), kind="light"), (1, [("lamp", "20")]))
    near = Query("*").add_filter(GeoFilter("shop", 13.4, 52.5, 50)).add_filter(NumericFilter("price", 15, NumericFilter.INF))
    equal(search(near.sort_by("price").dialect(1)), (2, [("lamp", "20"), ("chair", "80")]))
    nearest = Query("(-@kind:{light})=>[KNN 2 @embedding $to AS distance]").sort_by("distance")
    equal(search(nearest, "distance", to=vector(0, 0)), (2, [("desk", "4"), ("chair", "9")]))
    within = Query("@embedding:[VECTOR_RANGE 4 $to]=>{$YIELD_DISTANCE_AS: distance}").sort_by("distance")
    equal(search(within, "distance", to=vector(0, 0)), (3, [("lamp", "0"), ("torch", "1"), ("desk", "4")]))
    with refused("Syntax error at offset"):
        index.search("@price:[1")


def aggregate():
    groups = AggregateRequest("*").group_by("@kind", reducers.count().alias("count"), reducers.sum("@price").alias("sum"))
    groups = groups.filter("@count > 1").apply(mean="@sum / @count").sort_by(Desc("@mean"))
    equal(rows(index.aggregate(groups)), [{"kind": "furniture", "count": "2", "sum": "280", "mean": "140"}, {"kind": "light", "count": "2", "sum": "30", "mean": "15"}])

    found, cursor = read_batch(AggregateRequest("*").sort_by("@price").cursor(count=2))
    equal(len(found), 2)
    while cursor != 0:
        more, cursor = read_batch(Cursor(cursor))
        found += more
    equal([row["price"] for row in found], ["10", "20", "50", "80", "200"])


def help_to_find():
    equal(search(Query("read lamp").highlight(tags=("[", "]")), "title"), (1, [("lamp", "bright [reading] [lamp]")]))
    equal(search(Query("maps").summarize(context_len=4, sep="|"), "title"), (1, [("torch", "that reads maps|")]))
    equal(sorted(index.tagvals("kind")), ["furniture", "light", "textile"])
    equal(index.synupdate("floor", False, "carpet", "rug"), "OK")
    equal((index.syndump(), search(Query("carpet"))), ({"carpet": ["floor"], "rug": ["floor"]}, (1, [("rug", "50")])))
    equal(index.dict_add(f"{prefix}words", "disk", "disc"), 2)
    found = index.spellcheck("dusk", include=f"{prefix}words")
    equal(found["results"]["dusk"] if is_resp3 else [{one["suggestion"]: float(one["score"])} for one in found["dusk"]], [{"desk": 0.2}, {"disk": 0}])
    equal(index.dict_del(f"{prefix}words", "disk", "disc"), 2)
    equal(index.sugadd(f"{prefix}hints", Suggestion("oak desk", 2, "p"), Suggestion("oak chair")), 2)
    equal([(one.string, one.payload) for one in index.sugget(f"{prefix}hints", "oak", with_payloads=True)], [("oak desk", "p"), ("oak chair", None)])
    equal(client.delete(f"{prefix}hints"), 1)
    check.assertIn("INTERSECT", index.explain("oak desk"))


def fuse():
    query = HybridQuery(HybridSearchQuery("oak"), HybridVsimQuery("@embedding", "$to"))
    first = HybridPostProcessingConfig().load("@price").limit(0, 2)
    reply = index.hybrid_search(query, post_processing=first, params_substitution={"to": vector(0, 2)})
    equal([int(row["price"]) for row in (reply["results"] if is_resp3 else reply.results)], [200, 80])


def find_shapes():
    shapes = client.ft(f"{prefix}shapes")
    shapes.create_index([GeoShapeField("area", GeoShapeField.FLAT)], definition=IndexDefinition(prefix=[f"{prefix}room"], language="german"))
    client.hset(f"{prefix}room", mapping={"area": "POLYGON((1 1, 1 9, 9 9, 9 1, 1 1))", "price": 7})
    equal(search(Query("@area:[CONTAINS $at]"), through=shapes, at="POINT(2 2)"), (1, [("room", "7")]))
    shapes.dropindex(delete_documents=True)


def change():
    alias = client.ft(f"{prefix}alias")
    equal(index.alter_schema_add([NumericField("stock")]), "OK")
    equal((index.aliasadd(alias.index_name), index.aliasupdate(alias.index_name)), ("OK", "OK"))
    equal(search(Query("@stock:[0 0]").sort_by("price"), through=alias), (2, [("torch", "10"), ("chair", "80")]))
    equal(index.aliasdel(alias.index_name), "OK")
    equal(index.dropindex(delete_documents=True), "OK")
    equal(client.keys(f"{prefix}*"), [])
    with refused("Unknown index name"):
        index.info()


create()
find()
aggregate()
help_to_find()
fuse()
find_shapes()
change()
print("done")
