using static AkkaKv.Definitions.Parameters.ParametersWithoutEffect;
using static AkkaKv.Definitions.Parameters.SettingTraits;
using static AkkaKv.Definitions.Parameters.SettingTypes;

namespace AkkaKv.Definitions.Parameters;

/// <summary>The types of the search settings, and the <see cref="ParametersWithoutEffect"/> of Redis's search module.</summary>
internal static class SearchParameters
{
    /// <summary>A limit on results. As in Redis, a negative or very large number stands for no limit.</summary>
    public static readonly SettingType<long> ResultLimit = Number(0) with
    {
        Parse = (text, ref value) =>
        {
            string? error = Number(long.MinValue).Parse(text, ref value);
            value = value is < 0 or > QuerySettings.Unlimited ? QuerySettings.Unlimited : value;
            return error;
        },
    };

    public static readonly SettingType<Scorer> Scorers = OneOf(
        ("BM25STD", Scorer.Bm25Std), ("BM25STD.TANH", Scorer.Bm25StdTanh), ("BM25", Scorer.Bm25), ("TFIDF", Scorer.TfIdf),
        ("TFIDF.DOCNORM", Scorer.TfIdfDocNorm), ("DISMAX", Scorer.DisMax), ("DOCSCORE", Scorer.DocScore));

    public static readonly ConfigParameter[] WithoutEffect =
    [
        // The module's threads, garbage collector, storage and cluster links.
        Row("search-_bg-index-mem-pct-thr", Number(0), 100),
        Row("search-_bg-index-oom-pause-time", Number(0), 0),
        Row("search-_free-resource-on-thread", YesNo, true),
        Row("search-_numeric-compress", YesNo, false),
        Row("search-_numeric-ranges-parents", Number(0), 0),
        Row("search-_prioritize-intersect-union-children", YesNo, false),
        Row("search-bg-index-sleep-duration-us", Number(0), 1),
        Row("search-bg-index-sleep-gap", Number(0), 100),
        Row("search-conn-per-shard", Number(0), 0),
        Row("search-cursor-reply-threshold", Number(0), 1),
        Row("search-fork-gc-clean-numeric-empty-nodes", YesNo, true),
        Row("search-fork-gc-clean-threshold", Number(0), 100),
        Row("search-fork-gc-retry-interval", Number(0), 5),
        Row("search-fork-gc-run-interval", Number(0), 30),
        Row("search-fork-gc-sleep-before-exit", Number(0), 0),
        Row("search-gc-scan-size", Number(0), 100),
        Row("search-indexer-yield-every-ops", Number(0), 1000),
        Row("search-io-threads", Number(0), 1),
        Row("search-max-doctablesize", Number(0), 1_000_000),
        Row("search-min-operation-workers", Number(0), 4),
        Row("search-no-gc", YesNo, false),
        Row("search-no-mem-pools", YesNo, false),
        Row("search-partial-indexed-docs", YesNo, false),
        Row("search-raw-docid-encoding", YesNo, false),
        Row("search-threads", Number(0), 20),
        Row("search-tiered-hnsw-buffer-limit", Number(0), 1024),
        Row("search-topology-validation-timeout", Number(0), 30_000),
        Row("search-union-iterator-heap", Number(0), 20),
        Row("search-vss-max-resize", Number(0), 0),
        Row("search-workers", Number(0), 0),
        Row("search-workers-priority-bias-threshold", Number(0), 1),

        // Parameters of features that a request cannot use without an error.
        Row("search-_print-profile-clock", YesNo, true),
        Row("search-enable-unstable-features", YesNo, false),
        Row("search-min-phonetic-term-len", Number(0), 3),
        Row("search-ext-load", AnyText, "", Fixed),
        Row("search-friso-ini", AnyText, "", Fixed),

        // Redis cuts the matches of a pattern short without an error. Here a pattern finds all its terms, and the timeout bounds its work.
        Row("search-max-prefix-expansions", Number(0), 200, alias: "search-max-expansions"),
        Row("search-min-prefix", Number(0), 1),

        // Parameters that would change results, and have one value here.
        Row("search-bm25std-tanh-factor", Number(0), 4, OneValue),
        Row("search-min-stem-len", Number(0), 4, OneValue),
        Row("search-multi-text-slop", Number(0), 100, OneValue),
        Row("search-on-oom", Word("return", "fail", "ignore"), "fail", OneValue),
        Row("search-on-timeout", Word("return", "fail"), "fail", OneValue),
    ];
}
