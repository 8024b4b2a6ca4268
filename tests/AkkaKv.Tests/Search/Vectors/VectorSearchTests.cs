using AkkaKv.Search.Schema;
using AkkaKv.Search.Vectors;
using static AkkaKv.Tests.Search.Vectors.SampleVectorField;

namespace AkkaKv.Tests.Search.Vectors;

public sealed class VectorSearchTests
{
    [Theory]
    [InlineData(VectorMetric.L2, VectorType.Float64)]
    [InlineData(VectorMetric.Cosine, VectorType.Float16)]
    [InlineData(VectorMetric.InnerProduct, VectorType.Float32)]
    public void The_graph_finds_what_a_scan_finds_also_after_half_the_documents_are_removed(VectorMetric metric, VectorType type)
    {
        using var field = new SampleVectorField(Hnsw(16, metric, type));
        field.Fill(2400);
        Assert.InRange(field.Recall(ef: 30), 0.96, 1);
        for (var document = 0; document < 2400; document += 2)
        {
            field.Remove(document);
        }

        Assert.InRange(field.Recall(ef: 30), 0.96, 1);
        field.LinkAll();
        Assert.True(field.Index.SuitsGraph(Request(10, ef: 30)));
        Assert.InRange(field.Recall(ef: 30), 0.96, 1);
    }

    [Fact]
    public void A_vector_is_found_before_during_and_after_its_linking()
    {
        using var field = new SampleVectorField(Hnsw() with { EfConstruction = 20 });
        field.Fill(1500);
        var vectors = Enumerable.Range(0, 60).Select(_ => field.NextVector()).ToArray();
        for (var number = 0; number < vectors.Length; number++)
        {
            field.Set(2000 + number, vectors[number]);
        }

        do
        {
            for (var number = 0; number < vectors.Length; number++)
            {
                var query = field.Query(vectors[number]);
                Assert.Equal([new VectorHit(2000 + number, 0)], Run(accept => query.Nearest(Request(1, ef: 30), null, accept)));
                Assert.Equal([new VectorHit(2000 + number, 0)], Run(accept => query.Within(0, null, null, accept)));
            }
        }
        while (field.Index.LinkSome());
    }

    [Fact]
    public void Many_copies_of_a_vector_are_found_but_stay_out_of_the_graph()
    {
        using var field = new SampleVectorField(Hnsw());
        for (var document = 0; document < 1800; document++)
        {
            field.Set(document, document % 3 == 0 ? new double[8] : null);
        }

        field.LinkAll();
        field.Remove(3);
        field.Set(6);
        field.Set(7, new double[8]);
        field.LinkAll();
        var query = field.Query(new double[8]);
        Assert.InRange(field.Index.GraphCount, 1200, 1220);
        Assert.Equal((1799, true), (field.Index.GraphCount + field.Index.Duplicates.Count, field.Index.SuitsGraph(64)));
        Assert.InRange(field.Recall(ef: 30), 0.96, 1);
        Assert.Equal([0, 0, 0, 0, 0, 0, 0, 0], Run(accept => query.Nearest(Request(8), null, accept)).Select(hit => hit.Distance));
        Assert.Equal(599, Run(accept => query.Within(0, null, null, accept)).Count);
    }

    [Fact]
    public void A_filter_gets_k_results_however_few_documents_pass_it()
    {
        using var field = new SampleVectorField(Hnsw());
        field.Fill(3000);
        var calls = 0;
        Assert.InRange(field.Recall(ef: 20, document => document % 2 == 0), 0.96, 1);
        Assert.Equal(1, field.Recall(ef: 10, document => document % 300 == 0));
        var query = field.Query();
        Assert.Equal(10, Run(accept => query.Nearest(Request(10), _ => ++calls > 0, accept)).Count);
        Assert.Equal(10, calls);
        Assert.Equal([17], Run(accept => query.Nearest(Request(10), document => document == 17, accept)).Select(hit => hit.Document));
        Assert.Empty(Run(accept => query.Nearest(Request(0), null, accept)));
        Assert.Equal(field.Scan(query), Run(accept => query.Nearest(Request(int.MaxValue), null, accept)));
        Assert.Equal(
            field.Scan(query).Where(hit => hit.Document is 5 or 6 or 7).Take(2),
            Run(accept => query.NearestAmong(Request(2), [5, 6, 9999, 7, 5, 6, 7], accept)));
        Assert.Equal((true, false), (field.Index.PrefersCandidates(100, Request(10)), field.Index.PrefersCandidates(2000, Request(10))));
    }

    [Fact]
    public void A_range_has_the_documents_that_a_scan_finds_whatever_its_size()
    {
        using var field = new SampleVectorField(Hnsw());
        field.Fill(2000);
        foreach (var count in (int[])[1, 10, 150, 1500, 2000])
        {
            var query = field.Query();
            var expected = field.Scan(query).Take(count).ToList();
            var hits = Run(accept => query.Within(expected[^1].Distance, null, document => document % 3 > 0, accept));
            Assert.Equal(expected.Where(hit => hit.Document % 3 > 0), hits.OrderBy(hit => hit.Distance));
        }

        var accepted = 0;
        _ = field.Query().Within(3, null, null, _ => ++accepted < 5).Count();
        Assert.Equal(5, accepted);
    }

    [Fact]
    public void Ties_follow_the_order_of_the_caller()
    {
        using var field = new SampleVectorField(Hnsw(2));
        for (var document = 0; document < 300; document++)
        {
            field.Set(document, [document % 3, 0]);
        }

        var query = field.Query([1, 0]);
        Assert.Equal([298, 295, 292], Run(accept => query.Nearest(Request(3), null, accept)).Select(hit => hit.Document));
    }

    [Theory]
    [InlineData(VectorMetric.L2)]
    [InlineData(VectorMetric.Cosine)]
    [InlineData(VectorMetric.InnerProduct)]
    public void Vectors_that_are_zero_not_finite_or_all_the_same_do_not_disturb_the_others(VectorMetric metric)
    {
        using var field = new SampleVectorField(Hnsw(metric: metric));
        double[] odd = [0, double.NaN, double.PositiveInfinity, double.NegativeInfinity, float.Epsilon, 0.1];
        for (var document = 0; document < 2400; document++)
        {
            field.Set(document, document % 2 == 0 ? null : [odd[document / 2 % odd.Length], 0, 0, 0, 0, 0, 0, 0]);
        }

        field.LinkAll();
        Assert.InRange(field.Recall(ef: 40), 0.9, 1);
        foreach (var component in odd)
        {
            var query = field.Query([component, 0, 0, 0, 0, 0, 0, 0]);
            Assert.Equal(10, Run(accept => query.Nearest(Request(10), null, accept)).Count);
            Assert.Equal(field.Scan(query), Run(accept => query.Nearest(Request(2400), null, accept)));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Changes_between_the_steps_of_a_search_lose_no_other_document_and_repeat_none(bool isExact)
    {
        const int documents = 1600;
        using var field = new SampleVectorField(Hnsw(400) with { EfConstruction = 16 });
        field.Fill(documents);
        var (found, due, steps) = (0, 0, 0);
        for (var round = 0; round < 20; round++)
        {
            var query = field.Query();
            var before = field.Scan(query).ToList();
            HashSet<int> changed = [];
            void Change()
            {
                // Change the index during the search. Favour removing the nearest documents, which the search would return, and add a document for each so that
                // the HNSW graph keeps its size.
                var document = before[field.Random.Next(steps++ % 2 == 0 ? 20 : before.Count)].Document;
                if (changed.Count < 12 && changed.Add(document))
                {
                    field.Remove(document);
                    field.Set(steps % 4 == 0 ? document : documents + steps);
                }

                field.Index.LinkSome();
            }

            var isRange = round % 2 == 1;
            var radius = before[40].Distance;
            var hits = Run(accept => isRange
                ? query.Within(isExact ? double.MaxValue : radius, null, null, accept)
                : query.Nearest(Request(15, ef: 100, isExact), null, accept), Change);
            Assert.Distinct(hits.Select(hit => hit.Document));
            Assert.True(isRange || (hits.Count == 15 && hits.All(hit => hit.Distance == query.DistanceTo(hit.Document))));
            var unchanged = before.Where(hit => !changed.Contains(hit.Document) && hit.Distance <= (isRange ? radius : hits[^1].Distance)).ToList();
            (found, due) = (found + unchanged.Intersect(hits).Count(), due + unchanged.Count);
        }

        Assert.InRange(steps, 20, 2000);
        Assert.InRange(found, isExact ? due : 0.95 * due, due);
    }

    [Fact]
    public void A_search_returns_no_results_if_all_documents_are_deleted_while_it_runs()
    {
        using var field = new SampleVectorField(Hnsw(200) with { M = 4, EfConstruction = 8 });
        field.Fill(1200);
        var query = field.Query();
        Assert.Empty(Run(accept => query.Nearest(Request(10, ef: 140), document => document % 4 == 0, accept), () =>
        {
            foreach (var document in field.Documents.ToArray())
            {
                field.Remove(document);
            }

            field.LinkAll();
        }));
    }
}
