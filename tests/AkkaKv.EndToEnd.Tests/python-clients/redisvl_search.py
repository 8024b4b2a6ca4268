# RedisVL's indexes, queries, semantic cache, message histories and router. The embeddings are fakes, so no model is loaded.
# Usage: python redisvl_search.py PORT
import asyncio
import sys
import unittest
import warnings

from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.message_history import MessageHistory, SemanticMessageHistory
from redisvl.extensions.router import Route, SemanticRouter
from redisvl.index import AsyncSearchIndex, SearchIndex
from redisvl.query import AggregateHybridQuery, CountQuery, FilterQuery, HybridQuery, MultiVectorQuery, RangeQuery, TextQuery, Vector, VectorQuery
from redisvl.query.filter import Geo, GeoRadius, Num, Tag, Text
from redisvl.redis.utils import array_to_buffer
from redisvl.utils.vectorize import CustomVectorizer

url = f"redis://127.0.0.1:{sys.argv[1]}"
check = unittest.TestCase()
equal = check.assertEqual

# RedisVL calls functions that it has deprecated itself.
warnings.simplefilter("ignore")


def embed(text, **_):
    """One dimension for each topic, which counts the topic's word, and one for texts without a topic."""
    counts = [float(text.count(topic)) for topic in ("cat", "dog", "fish", "bird")]
    return [*counts, 0.0 if any(counts) else 1.0]


vectorizer = CustomVectorizer(embed)

# In the order of their distance from "cat".
stories = [
    {"name": "a", "text": "a cat sleeps", "room": "living-room", "year": 2020, "place": "13.4,52.52"},
    {"name": "b", "text": "a cat and a cat are chasing a dog", "room": "garden", "year": 2021, "place": "13.06,52.4"},
    {"name": "c", "text": "a cat watches a fish", "room": "kitchen", "year": 2022, "place": "2.35,48.86"},
    {"name": "d", "text": "a cat, a bird and a bird", "room": "garden", "year": 2023, "place": "-0.13,51.51"},
    {"name": "e", "text": "a dog barks", "year": 2024, "place": "12.5,41.9"},
]


def names(results):
    return "".join(result["name"] for result in results)


def create_index(storage, algorithm, datatype):
    fields = [
        {"name": "name", "type": "tag"},
        {"name": "text", "type": "text"},
        {"name": "room", "type": "tag", "attrs": {"index_missing": True}},
        {"name": "year", "type": "numeric", "attrs": {"sortable": True}},
        {"name": "place", "type": "geo"},
        {"name": "embedding", "type": "vector", "attrs": {"dims": 5, "algorithm": algorithm, "datatype": datatype, "distance_metric": "cosine"}},
    ]
    index = SearchIndex.from_dict({"index": {"name": f"vl-{storage}", "prefix": f"vl-{storage}", "storage_type": storage}, "fields": fields}, redis_url=url)
    equal(index.exists(), False)
    index.create()
    index.create(overwrite=True)
    stored = (lambda vector: vector) if storage == "json" else (lambda vector: array_to_buffer(vector, datatype))
    index.load([{**story, "embedding": stored(embed(story["text"]))} for story in stories], id_field="name")
    equal(index.info()["num_docs"], 5)
    equal(SearchIndex.from_existing(index.name, redis_url=url).schema.to_dict(), index.schema.to_dict())
    return index


def filters(index):
    def find(expression):
        return names(index.query(FilterQuery(expression, return_fields=["name"], sort_by="year")))

    equal(find(Tag("room") == ["living-room", "kitchen"]), "ac")
    equal(find((Tag("room") != "garden") & (Num("year") > 2020)), "ce")
    equal(find(Num("year").between(2021, 2022) | (Text("text") == "dog barks")), "bce")
    equal(find(Text("text") % "wat*"), "c")
    equal(find(Geo("place") == GeoRadius(13.4, 52.5, 50, "km")), "ab")
    equal(find(Tag("room").is_missing()), "e")
    equal(index.query(CountQuery(Tag("room") == "garden")), 2)
    equal([names(page) for page in index.paginate(FilterQuery(return_fields=["name"], sort_by=("year", "DESC")), page_size=2)], ["ed", "cb", "a"])


def vectors_and_text(index, datatype):
    cat = {"vector": embed("cat"), "vector_field_name": "embedding", "dtype": datatype, "return_fields": ["name"]}
    nearest = index.query(VectorQuery(**cat, num_results=3))
    equal([(result["name"], round(float(result["vector_distance"]), 2)) for result in nearest], [("a", 0), ("b", 0.11), ("c", 0.29)])
    in_garden = VectorQuery(**cat, filter_expression=Tag("room") == "garden", hybrid_policy="BATCHES", batch_size=2)
    in_range = RangeQuery(**cat, distance_threshold=0.3, filter_expression=Num("year") >= 2021)
    equal([names(results) for results in index.batch_query([in_garden, in_range])], ["bd", "bc"])

    words = {"text_field_name": "text", "stopwords": None}
    ranked = index.query(TextQuery("chase dog", **words, return_fields=["name"]))
    equal(names(ranked), "be")
    check.assertGreater(ranked[0]["score"], ranked[1]["score"])
    equal(names(index.query(TextQuery("dog", **words, return_fields=["name"], filter_expression=Num("year") > 2021))), "e")
    equal(names(index.query(AggregateHybridQuery("fish", **words, **cat, alpha=0.5, num_results=3))), "cab")
    both = [Vector(vector=embed(topic), field_name="embedding", dtype=datatype, weight=weight) for topic, weight in [("cat", 0.4), ("bird", 0.6)]]
    equal(names(index.query(MultiVectorQuery(both, return_fields=["name"], num_results=2))), "da")


def hybrid(index, datatype):
    def find(**options):
        both = {"text_field_name": "text", "stopwords": None, "vector": embed("cat"), "vector_field_name": "embedding", "dtype": datatype}
        return index.query(HybridQuery("fish", **both, return_fields=["name"], **options))

    equal(names(find(num_results=3)), "acb")
    equal(names(find(combination_method="RRF", rrf_constant=1, vector_search_method="KNN", filter_expression=Tag("room") == "garden")), "bd")
    equal(names(find(vector_search_method="RANGE", range_radius=0.2, num_results=3)), "abc")
    scores = {"yield_text_score_as": "words", "yield_vsim_score_as": "near", "yield_combined_score_as": "sum"}
    best = find(combination_method="LINEAR", linear_alpha=0.25, **scores)[0]
    equal(best["name"], "c")
    check.assertAlmostEqual(float(best["sum"]), 0.25 * float(best["words"]) + 0.75 * float(best["near"]))


async def count_asynchronously(name):
    async with await AsyncSearchIndex.from_existing(name, redis_url=url) as index:
        return await index.query(CountQuery(Num("year") < 2024))


def search(storage, algorithm, datatype):
    index = create_index(storage, algorithm, datatype)
    filters(index)
    vectors_and_text(index, datatype)
    hybrid(index, datatype)
    equal(index.drop_documents(["a"]), 1)
    equal(asyncio.run(count_asynchronously(index.name)), 3)
    equal(index.clear(), 4)
    index.delete()
    equal(index.exists(), False)


def semantic_cache():
    def connect():
        return SemanticCache("vl-cache", distance_threshold=0.2, ttl=600, vectorizer=vectorizer, filterable_fields=[{"name": "user", "type": "tag"}], redis_url=url)

    connect().store("what does a cat eat?", "mice", metadata={"model": "fake"}, filters={"user": "ann"})
    # The second SemanticCache finds the existing index, and compares its schema with FT.INFO.
    cache = connect()
    key = cache.store("what does a dog eat?", "bones", filters={"user": "bob"})
    equal([(hit["response"], hit["metadata"]) for hit in cache.check("food for my cat")], [("mice", {"model": "fake"})])
    equal(cache.check("food for my bird"), [])
    equal(cache.check("food for my cat", filter_expression=Tag("user") == "bob"), [])
    equal([hit["key"] for hit in cache.check("food for my dog")], [key])
    cache.drop(keys=[key])
    equal(cache.check("food for my dog"), [])
    cache.delete()


def message_histories():
    said = [("user", "my cat is ill"), ("llm", "take the cat to a vet"), ("user", "my dog is well"), ("llm", "good")]
    plain = MessageHistory("vl-history", session_tag="ann-1", redis_url=url)
    semantic = SemanticMessageHistory("vl-semantic", session_tag="ann-1", vectorizer=vectorizer, distance_threshold=0.2, redis_url=url)
    for history in plain, semantic:
        for role, content in said:
            history.add_message({"role": role, "content": content})
        history.add_message({"role": "user", "content": "my dog is away"}, session_tag="bob-1")
        equal([(message["role"], message["content"]) for message in history.messages], said)
        history.drop()
        equal(history.get_recent(top_k=2, as_text=True), ["take the cat to a vet", "my dog is well"])
    equal(semantic.get_relevant("how is the dog?", as_text=True), ["my dog is well"])
    plain.delete()
    semantic.delete()


def semantic_router():
    routes = [Route(name="pets", references=["cat", "cat and dog"], distance_threshold=0.5), Route(name="wildlife", references=["bird", "fish"], distance_threshold=0.5)]
    router = SemanticRouter("vl-router", routes, vectorizer=vectorizer, redis_url=url)
    match = router("a cat")
    equal((match.name, round(match.distance, 3)), ("pets", 0.146))
    equal([match.name for match in router.route_many("a bird, a bird, a bird, a cat and a cat", max_k=2)], ["wildlife", "pets"])
    equal(router("the weather").name, None)
    router.delete()


search("hash", "flat", "float16")
search("json", "hnsw", "float32")
semantic_cache()
message_histories()
semantic_router()
print("done")
